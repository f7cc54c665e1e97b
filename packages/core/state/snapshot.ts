import { types } from 'node:util';
import { classOf } from './isolation.ts';

/**
 * A state as JSON. A list stands for what JSON lacks, and begins with its kind. `same` refers to an earlier object by
 * its number, so that an object which a state holds twice is one object again.
 */
type Encoded = null | boolean | number | string | Encoded[];

export type EncodedState = { type: 'encoded'; json: Encoded } | { type: 'unstorable'; what: string };

/** Encodes a state so that `decodeState` gives an equal one, or else names the first thing that would not come back. */
export function encodeState(state: unknown): EncodedState {
  const numbers = new Map<object, number>();
  let unstorable: string | undefined;
  const refuse = (what: string, place: string) => ((unstorable ??= `${what} at ${place}`), null);
  const encode = (value: unknown, place: string): Encoded => {
    if (typeof value === 'function' || typeof value === 'symbol') return refuse(`a ${typeof value}`, place);
    if (typeof value !== 'object' || value === null) return encodePrimitive(value);
    const number = numbers.get(value);
    if (number !== undefined) return ['same', number];
    numbers.set(value, numbers.size);
    const kind = Object.getPrototypeOf(value) === null ? 'Bare' : classOf(value);
    if (!Object.hasOwn(CONTAINERS, kind)) return refuse(`an object of the class ${kind}`, place);
    return [kind, ...itemsOf(value).map(([item, field]) => encode(item, field ? `${place}.${field}` : place))];
  };
  const json = encode(state, 'state');
  return unstorable === undefined ? { type: 'encoded', json } : { type: 'unstorable', what: unstorable };
}

function encodePrimitive(value: unknown): Encoded {
  if (value === undefined) return ['undefined'];
  if (typeof value === 'bigint') return ['bigint', String(value)];
  if (Object.is(value, -0)) return ['number', '-0'];
  return typeof value === 'number' && !Number.isFinite(value) ? ['number', String(value)] : (value as Encoded);
}

/** Lists what an object holds, each with the name of its field if it has one. Keys and their values alternate. */
function itemsOf(value: object): [item: unknown, field?: string][] {
  if (types.isDate(value)) return [[value.getTime()]];
  if (types.isMap(value)) return [...value].flat().map((item) => [item]);
  if (types.isSet(value) || Array.isArray(value)) return [...value].map((item) => [item]);
  return Object.entries(value).flatMap(([field, item]): [unknown, string?][] => [[field], [item, field]]);
}

/** Makes an empty container of each kind, and a function that fills it. It exists first, since an item may refer to it. */
const CONTAINERS: Record<string, () => [object, (items: unknown[]) => void]> = {
  Object: () => withFields({}),
  Bare: () => withFields(Object.create(null) as object),
  Array: (list: unknown[] = []) => [list, (items) => items.forEach((item) => list.push(item))],
  Set: (set = new Set()) => [set, (items) => items.forEach((item) => set.add(item))],
  Map: (map = new Map()) => [map, (items) => forPairs(items, (key, value) => map.set(key, value))],
  Date: (date = new Date(0)) => [date, ([time]) => date.setTime(time as number)],
};

function withFields(target: object): [object, (items: unknown[]) => void] {
  // An assignment would not do, since a field may be called `__proto__`.
  const define = (field: unknown, value: unknown) =>
    Object.defineProperty(target, String(field), { value, enumerable: true, writable: true, configurable: true });
  return [target, (items) => forPairs(items, define)];
}

function forPairs(items: unknown[], use: (key: unknown, value: unknown) => unknown): void {
  for (let at = 0; at < items.length; at += 2) use(items[at], items[at + 1]);
}

export function decodeState(json: unknown, objects: object[] = []): unknown {
  if (!Array.isArray(json)) return json;
  const [kind, ...items] = json as [string, ...Encoded[]];
  const container = CONTAINERS[kind]?.();
  if (container) {
    const [value, fill] = container;
    objects.push(value);
    fill(items.map((item) => decodeState(item, objects)));
    return value;
  }
  if (kind === 'same') return objects[Number(items[0])];
  if (kind === 'bigint') return BigInt(String(items[0]));
  return kind === 'number' ? Number(items[0]) : undefined;
}

/** Returns a state as a response shows it: a Set as a list, a Map as a list of pairs, and a bigint as a text. */
export function toShownState(state: unknown): unknown {
  const show = (_: string, value: unknown) => {
    if (types.isSet(value) || types.isMap(value)) return [...value];
    return typeof value === 'bigint' ? String(value) : value;
  };
  return state === undefined ? undefined : JSON.parse(JSON.stringify(state, show));
}
