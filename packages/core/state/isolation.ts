import { types } from 'node:util';

/**
 * How a state is kept from changing behind the runtime's back. `frozen`: all of it can be frozen. `copied`: it holds
 * something like a Set, which freezing does not protect, so the user's code gets copies. `opaque`: it holds something
 * that can be neither frozen nor copied, such as an object with private fields.
 */
export type Isolation = 'frozen' | 'copied' | 'opaque';

const WEAKEST_FIRST: Isolation[] = ['opaque', 'copied', 'frozen'];
const isolations = new WeakMap<object, Isolation>();
const hidesByPrototype = new WeakMap<object, boolean>();

/** Freezes what can be frozen of a state, and says how the whole must be isolated. */
export function freeze(state: unknown): Isolation {
  if (typeof state !== 'object' || state === null) return 'frozen';
  const known = isolations.get(state);
  if (known) return known;
  const own = ownIsolationOf(state);
  if (own === 'opaque') return own;
  // A cycle that leads back here must be copied with this object.
  isolations.set(state, 'copied');
  let all: Isolation = own;
  for (const part of partsOf(state)) all = weaker(all, freeze(part));
  // A method that is a field stays bound to the original object in a copy.
  if (all === 'copied' && own === 'frozen' && hasBoundMethods(state)) all = 'opaque';
  if (own === 'frozen') Object.freeze(state);
  isolations.set(state, all);
  return all;
}

/** Returns a state that the user's code may have. Its frozen parts are shared with the original, and the rest is new. */
export function isolate<State>(state: State, copies = new Map<object, unknown>()): State {
  if (typeof state !== 'object' || state === null || freeze(state) === 'frozen') return state;
  if (cannotBeCopied(state)) return state;
  if (!copies.has(state)) copy(state, copies);
  return copies.get(state) as State;
}

function copy(original: object, copies: Map<object, unknown>): void {
  const begin = <Copy>(empty: Copy): Copy => (copies.set(original, empty), empty);
  if (types.isDate(original)) begin(new Date(original.getTime()));
  else if (types.isTypedArray(original)) begin(Buffer.isBuffer(original) ? Buffer.from(original) : original.slice());
  else if (types.isSet(original)) {
    const set = begin(new Set());
    for (const item of original) set.add(isolate(item, copies));
  } else if (types.isMap(original)) {
    const map = begin(new Map());
    for (const [key, value] of original) map.set(isolate(key, copies), isolate(value, copies));
  } else copyFields(original, begin(Array.isArray(original) ? new Array<unknown>(original.length) : {}), copies);
}

function copyFields(original: object, target: object, copies: Map<object, unknown>): void {
  Object.setPrototypeOf(target, Object.getPrototypeOf(original) as object | null);
  for (const [field, value] of Object.entries(original))
    Object.defineProperty(target, field, { value: isolate(value, copies), enumerable: true });
  Object.freeze(target);
}

/** Returns the name of a value's class; `Object` for an object without one. */
export function classOf(value: object): string {
  const prototype = Object.getPrototypeOf(value) as { constructor?: { name?: string } } | null;
  return prototype?.constructor?.name ?? 'Object';
}

/** Returns the object in a state that makes the state opaque, if there is one. */
export function findOpaque(state: unknown, seen = new Set<unknown>()): object | undefined {
  if (typeof state !== 'object' || state === null || seen.has(state) || freeze(state) !== 'opaque') return undefined;
  if (cannotBeCopied(state)) return state;
  seen.add(state);
  return [...partsOf(state)].map((part) => findOpaque(part, seen)).find(Boolean);
}

function cannotBeCopied(value: object): boolean {
  return ownIsolationOf(value) === 'opaque' || hasBoundMethods(value);
}

function ownIsolationOf(value: object): Isolation {
  const name = classOf(value);
  if (name === 'Object' || name === 'Array') return 'frozen';
  if (name === 'Set' || name === 'Map' || name === 'Date' || types.isTypedArray(value)) return 'copied';
  return hidesData(Object.getPrototypeOf(value) as object) ? 'opaque' : 'frozen';
}

/** Whether the objects of a class have data that is no ordinary field: the class is built in, or has private fields. */
function hidesData(prototype: object | null): boolean {
  if (!prototype || ['Object', 'Array', 'Error'].includes(prototype.constructor.name)) return false;
  const hides =
    hidesByPrototype.get(prototype) ??
    (/\.#\w|\[native code\]/.test(String(prototype.constructor)) ||
      hidesData(Object.getPrototypeOf(prototype) as object | null));
  hidesByPrototype.set(prototype, hides);
  return hides;
}

function hasBoundMethods(value: object): boolean {
  return classOf(value) !== 'Object' && Object.values(value).some((field) => typeof field === 'function');
}

function partsOf(value: object): Iterable<unknown> {
  if (types.isSet(value)) return value;
  if (types.isMap(value)) return [...value.keys(), ...value.values()];
  return types.isTypedArray(value) ? [] : Object.values(value);
}

function weaker(one: Isolation, other: Isolation): Isolation {
  return one === other ? one : (WEAKEST_FIRST.find((each) => each === one || each === other) ?? one);
}
