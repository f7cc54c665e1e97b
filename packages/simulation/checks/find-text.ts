/** Lists the places that have a text, in all that can be reached from a value. */
export function findText(root: unknown, text: string): string[] {
  return [...search(root, text, '', new Set())];
}

function* search(value: unknown, text: string, place: string, seen: Set<unknown>): Iterable<string> {
  if (hasText(value, text)) yield place;
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || seen.has(value)) return;
  seen.add(value);
  for (const [key, each] of entriesOf(value)) {
    if (hasText(key, text)) yield place;
    yield* search(each, text, `${place}/${typeof key === 'string' ? key : ''}`, seen);
  }
}

function hasText(value: unknown, text: string): boolean {
  return (typeof value === 'string' || Buffer.isBuffer(value)) && value.includes(text);
}

function entriesOf(value: object): Iterable<[unknown, unknown]> {
  return value instanceof Map || value instanceof Set ? value.entries() : Object.entries(value);
}
