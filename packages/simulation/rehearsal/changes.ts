import { isDeepStrictEqual } from 'node:util';
import { formatValue } from '../story/format.ts';

/** A place at which two values differ. */
export interface Change {
  type: 'changed' | 'added' | 'removed';
  /** The path without indexes and keys of maps, as in `lines[].price`, so that all items count as one place. */
  path: string;
  /** The path with them, as in `lines[2].price`. */
  place: string;
  before: unknown;
  after: unknown;
}

/** Lists where two states or rows differ. Only a field of a plain object counts as added or removed. */
export function changesBetween(before: unknown, after: unknown, path = '', place = path): Change[] {
  if (isDeepStrictEqual(before, after)) return [];
  const items = pairItems(before, after);
  if (items)
    return items.flatMap(([key, one, other]) =>
      isDeepStrictEqual(one, other) ? [] : changesBetween(one, other, `${path}[]`, `${place}[${formatValue(key)}]`),
    );
  if (!isPlain(before) || !isPlain(after)) return [{ type: 'changed', path, place, before, after }];
  return Object.keys({ ...before, ...after }).flatMap((field): Change[] => {
    const within = (outer: string) => (outer === '' ? field : `${outer}.${field}`);
    const inner = { path: within(path), place: within(place), before: before[field], after: after[field] };
    if (!Object.hasOwn(before, field)) return [{ type: 'added', ...inner }];
    if (!Object.hasOwn(after, field)) return [{ type: 'removed', ...inner }];
    return changesBetween(inner.before, inner.after, inner.path, inner.place);
  });
}

/** Pairs the items of two lists of one length, or of two maps with the same keys. */
function pairItems(before: unknown, after: unknown): [key: unknown, unknown, unknown][] | undefined {
  if (Array.isArray(before) && Array.isArray(after) && before.length === after.length)
    return before.map((item, at) => [at, item, after[at]]);
  if (before instanceof Map && after instanceof Map && haveSameKeys(before, after))
    return [...before].map(([key, item]) => [key, item, after.get(key)]);
  return undefined;
}

function haveSameKeys(one: Map<unknown, unknown>, other: Map<unknown, unknown>): boolean {
  return one.size === other.size && [...one.keys()].every((key) => other.has(key));
}

function isPlain(value: unknown): value is Record<string, unknown> {
  return Object.prototype.toString.call(value) === '[object Object]';
}
