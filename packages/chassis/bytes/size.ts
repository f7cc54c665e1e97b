import { types } from 'node:util';

const SLOT_BYTES = 8;
const TEXT_BYTES = 16;
const OBJECT_BYTES = 32;
/** The size of an object is remembered from this size on, so a new state costs only what it does not share with the last. */
const REMEMBERED_BYTES = 4_096;
/** A text with such a character takes two bytes for each. */
const WIDE = /[\u0100-\uffff]/;

const sizes = new WeakMap<object, number>();

/**
 * Estimates the bytes of memory that a value holds. An object that occurs twice counts once.
 * @param value must not change after it has been measured.
 */
export function sizeOf(value: unknown, seen?: Set<object>): number {
  if (typeof value === 'string') return TEXT_BYTES + (WIDE.test(value) ? 2 : 1) * value.length;
  if (typeof value !== 'object' || value === null) return SLOT_BYTES;
  const met = seen ?? new Set();
  if (met.has(value)) return SLOT_BYTES;
  met.add(value);
  const known = sizes.get(value);
  if (known !== undefined) return known;
  const size = OBJECT_BYTES + sizeOfContent(value, met);
  if (size >= REMEMBERED_BYTES) sizes.set(value, size);
  return size;
}

function sizeOfContent(value: object, seen: Set<object>): number {
  if (ArrayBuffer.isView(value)) return value.byteLength;
  let size = 0;
  if (Array.isArray(value) || types.isSet(value)) for (const item of value) size += sizeOf(item, seen);
  else if (types.isMap(value)) for (const [key, item] of value) size += sizeOf(key, seen) + sizeOf(item, seen);
  else for (const field in value) size += field.length + sizeOf((value as Record<string, unknown>)[field], seen);
  return size;
}
