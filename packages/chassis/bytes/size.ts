import { types } from 'node:util';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { detach } from './detach.ts';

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
  return measure(value, former, { around: [], isKept: false });
}

/** Like `sizeOf`, for a value that stays in memory. Its texts let go of the longer ones that they were cut from. */
export function sizeOfKept(value: unknown, former?: unknown): number {
  return measure(value, former, { around: [], isKept: true });
}

interface Walk {
  /** The objects that contain the value. */
  around: object[];
  isKept: boolean;
}

function measure(value: unknown, former: unknown, walk: Walk): number {
  if (typeof value === 'string') return measureText(value, walk);
  if (typeof value !== 'object' || value === null || walk.around.includes(value)) return SLOT_BYTES;
  const known = sizes.get(value);
  if (known !== undefined) return known;
  walk.around.push(value);
  const size = Array.isArray(value)
    ? measureList(value, asMeasuredList(former), walk)
    : OBJECT_BYTES + measureContent(value, asRecord(former), walk);
  walk.around.pop();
  if (size >= REMEMBERED_BYTES) sizes.set(value, size);
  return size;
}

function measureText(text: string, { isKept }: Walk): number {
  if (isKept) detach(text);
  return TEXT_BYTES + (WIDE.test(text) ? 2 : 1) * text.length;
}

const asMeasuredList = (value: unknown): unknown[] => (Array.isArray(value) && sizes.has(value) ? value : []);

function measureList(list: unknown[], former: unknown[], walk: Walk): number {
  let size = sizes.get(former) ?? OBJECT_BYTES;
  for (let at = 0; at < list.length; at += 1) {
    if (at >= former.length) size += measure(list[at], undefined, walk);
    else if (list[at] !== former[at])
      size += measure(list[at], former[at], walk) - measure(former[at], undefined, walk);
  }
  for (let at = list.length; at < former.length; at += 1) size -= measure(former[at], undefined, walk);
  return size;
}

function measureContent(value: object, former: Record<string, unknown>, walk: Walk): number {
  // A view keeps its whole buffer alive.
  if (ArrayBuffer.isView(value)) return walk.isKept ? value.buffer.byteLength : value.byteLength;
  if (types.isSet(value)) return measureList([...value], [], walk);
  if (types.isMap(value)) return measureList([...value.keys(), ...value.values()], [], walk);
  let size = 0;
  for (const field in value)
    size += field.length + measure((value as Record<string, unknown>)[field], former[field], walk);
  return size;
}
