import { types } from 'node:util';
import { asRecord } from '@tradewind/messages/as-record.ts';

const SLOT_BYTES = 8;
const TEXT_BYTES = 16;
const OBJECT_BYTES = 32;
/** The size of an object is remembered from this size on, so a new state costs only what it does not share with the last. */
const REMEMBERED_BYTES = 4_096;
/** A text with such a character takes two bytes for each. */
const WIDE = /[\u0100-\uffff]/;

const sizes = new WeakMap<object, number>();

/**
 * Estimates the bytes of memory that a value holds. An object that occurs twice counts twice.
 * @param value must not change after it has been measured.
 * @param former a measured value from which this one was made. Items that their long lists share are not measured again.
 */
export function sizeOf(value: unknown, former?: unknown): number {
  return measure(value, former, []);
}

/** @param around the objects that contain the value */
function measure(value: unknown, former: unknown, around: object[]): number {
  if (typeof value === 'string') return TEXT_BYTES + (WIDE.test(value) ? 2 : 1) * value.length;
  if (typeof value !== 'object' || value === null || around.includes(value)) return SLOT_BYTES;
  const known = sizes.get(value);
  if (known !== undefined) return known;
  around.push(value);
  const size = Array.isArray(value)
    ? measureList(value, asMeasuredList(former), around)
    : OBJECT_BYTES + measureContent(value, asRecord(former), around);
  around.pop();
  if (size >= REMEMBERED_BYTES) sizes.set(value, size);
  return size;
}

const asMeasuredList = (value: unknown): unknown[] => (Array.isArray(value) && sizes.has(value) ? value : []);

function measureList(list: unknown[], former: unknown[], around: object[]): number {
  let size = sizes.get(former) ?? OBJECT_BYTES;
  for (let at = 0; at < list.length; at += 1) {
    if (at >= former.length) size += measure(list[at], undefined, around);
    else if (list[at] !== former[at]) size += measure(list[at], former[at], around) - sizeOf(former[at]);
  }
  for (let at = list.length; at < former.length; at += 1) size -= sizeOf(former[at]);
  return size;
}

function measureContent(value: object, former: Record<string, unknown>, around: object[]): number {
  if (ArrayBuffer.isView(value)) return value.byteLength;
  if (types.isSet(value)) return measureList([...value], [], around);
  if (types.isMap(value)) return measureList([...value.keys(), ...value.values()], [], around);
  let size = 0;
  for (const field in value)
    size += field.length + measure((value as Record<string, unknown>)[field], former[field], around);
  return size;
}
