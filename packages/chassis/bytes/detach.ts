/** V8 copies a shorter part of a text when it cuts it. */
const MIN_SLICE_LENGTH = 13;

const keys = Object.create(null) as Record<string, true>;

/**
 * Makes a text let go of the one that it was cut from. In V8, `slice`, `split` and a match refer to their whole parent. A text that
 * is used as a property's key is copied, and from then on refers to that copy, so the objects that hold it need not change.
 */
export function detach(text: string): void {
  if (text.length < MIN_SLICE_LENGTH) return;
  keys[text] = true;
  Reflect.deleteProperty(keys, text);
}
