import { isDeepStrictEqual } from 'node:util';

/** A place at which two values differ. The path leaves out the indexes of lists, so that their items count as one place. */
export type Change = { path: string } & (
  { type: 'changed'; before: unknown; after: unknown } | { type: 'added' | 'removed' }
);

/** Lists where two states or rows differ. Only a field of a plain object counts as added or removed. */
export function changesBetween(before: unknown, after: unknown, path = ''): Change[] {
  if (isDeepStrictEqual(before, after)) return [];
  const items = pairItems(before, after);
  if (items) return items.flatMap(([one, other]) => changesBetween(one, other, `${path}[]`));
  if (!isPlain(before) || !isPlain(after)) return [{ type: 'changed', path, before, after }];
  return Object.keys({ ...before, ...after }).flatMap((field): Change[] => {
    const inner = path === '' ? field : `${path}.${field}`;
    if (!Object.hasOwn(before, field)) return [{ type: 'added', path: inner }];
    if (!Object.hasOwn(after, field)) return [{ type: 'removed', path: inner }];
    return changesBetween(before[field], after[field], inner);
  });
}

/** Pairs the items of two lists of one length, or of two maps with the same keys. */
function pairItems(before: unknown, after: unknown): [unknown, unknown][] | undefined {
  if (Array.isArray(before) && Array.isArray(after) && before.length === after.length)
    return before.map((item, at) => [item, after[at]]);
  if (before instanceof Map && after instanceof Map && haveSameKeys(before, after))
    return [...before].map(([key, item]) => [item, after.get(key)]);
  return undefined;
}

function haveSameKeys(one: Map<unknown, unknown>, other: Map<unknown, unknown>): boolean {
  return one.size === other.size && [...one.keys()].every((key) => other.has(key));
}

function isPlain(value: unknown): value is Record<string, unknown> {
  return Object.prototype.toString.call(value) === '[object Object]';
}
