import { conversionsIn, innerSchemas } from '@tradewind/messages/conversions.ts';
import { compiledIfHot } from '@tradewind/messages/compiled-schemas.ts';
import { copyJson } from '@tradewind/messages/copy-json.ts';
import { z } from 'zod';

type Row = Record<string, unknown>;

/** The items of a list that have passed their schema, and those of them to which a handler has written since. */
interface CheckedList {
  items: unknown[];
  written: Set<unknown>;
}

/**
 * A large row that stays parsed between the events of one batch. Its value is what `JSON.parse` would make of the stored row,
 * and the next handler may change it in place.
 */
export interface OpenRow {
  value: Row;
  lists: ReadonlyMap<string, CheckedList>;
}

/** Checks what a handler has returned. @throws if the row does not fit */
export type CheckOpenRow = (after: unknown, before: OpenRow) => OpenRow;

/** An item is looked for at this many places of the earlier list, so that a few removals do not hide the items behind them. */
const LOOK_AHEAD = 8;

export function openRow(text: string): OpenRow {
  return { value: JSON.parse(text) as Row, lists: new Map() };
}

/**
 * Creates the check that gives the same row as a parse of the whole, but skips the items of lists that have not changed.
 * @returns undefined if the schema has no list, or if its result for an item may differ the second time
 */
export function createOpenRowCheck(schema: z.ZodObject): CheckOpenRow | undefined {
  const lists = Object.entries<z.ZodType>(schema.shape).filter(
    (field): field is [string, z.ZodArray<z.ZodType>] => field[1].def.type === 'array',
  );
  if (lists.length === 0 || conversionsIn(schema).length > 0 || isUnsteady(schema)) return undefined;
  const unchecked = lists.map(([name, list]) => [name, withoutItemChecks(list)] as const);
  const outer = schema.clone({ ...schema.def, shape: { ...schema.shape, ...Object.fromEntries(unchecked) } });
  return (after, before) => {
    if (Object.getPrototypeOf(after) !== Object.prototype || 'toJSON' in (after as Row))
      throw new TypeError('no plain row');
    const [checked, items] = [new Map<string, CheckedList>(), new Map<string, unknown[]>()];
    for (const [name, { element }] of lists) {
      const list = checkList((after as Row)[name], element, before.lists.get(name));
      checked.set(name, list);
      items.set(name, list.items.slice());
    }
    const parsed = compiledIfHot(outer).parse(copyWith(after as Row, items));
    return { value: copyWith(parsed as Row, items), lists: checked };
  };
}

/** Copies a row as JSON would, except for the given lists. */
function copyWith(row: Row, lists: Map<string, unknown[]>): Row {
  const places = Object.fromEntries([...lists.keys()].map((name) => [name, null]));
  return Object.assign(copyJson({ ...row, ...places }) as Row, Object.fromEntries(lists));
}

/** Returns a schema with only the checks of a list as a whole, such as its length. It does not walk the items. */
function withoutItemChecks({ def }: z.ZodArray): z.ZodType {
  return z.any().check(...((def.checks ?? []) as z.core.$ZodCheck<unknown>[]));
}

/** This loop runs for each item at each event, so it only compares references, and never looks into an item that it knows. */
function checkList(list: unknown, element: z.ZodType, before?: CheckedList): CheckedList {
  if (!Array.isArray(list) || 'toJSON' in list) throw new TypeError('no plain list');
  const { items: earlier, written } = before ?? { items: [], written: new Set() };
  const [items, hasWrites] = [[...(list as unknown[])], written.size > 0];
  for (let [place, next] = [0, 0]; place < items.length; place += 1) {
    const at = findItem(earlier, next, items[place]);
    if (at >= 0) next = at + 1;
    if (at < 0 || (hasWrites && written.has(items[place]))) items[place] = checkItem(items[place], element, written);
  }
  written.clear();
  return { items, written };
}

function findItem(earlier: unknown[], from: number, item: unknown): number {
  const end = Math.min(earlier.length, from + LOOK_AHEAD);
  // JSON has no -0, so that is checked again.
  for (let at = from; at < end; at += 1) if (earlier[at] === item) return Object.is(item, -0) ? -1 : at;
  return -1;
}

/** Returns the item as it would be stored. A write to it, at any depth, adds it to `written`. */
function checkItem(given: unknown, element: z.ZodType, written: Set<unknown>): unknown {
  const noting =
    <Given extends unknown[]>(write: (...given: Given) => boolean) =>
    (...given: Given) => (written.add(item), write(...given));
  // An assignment defines a property too.
  const item = watch(copyJson(compiledIfHot(element).parse(copyJson(given) ?? null)) ?? null, {
    defineProperty: noting(Reflect.defineProperty),
    deleteProperty: noting(Reflect.deleteProperty),
    preventExtensions: noting(Reflect.preventExtensions),
    setPrototypeOf: noting(Reflect.setPrototypeOf),
  });
  return item;
}

function watch(value: unknown, traps: ProxyHandler<object>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  for (const [field, inner] of Object.entries(value))
    if (typeof inner === 'object') (value as Row)[field] = watch(inner, traps);
  return new Proxy(value, traps);
}

/** Whether a schema may turn JSON into something else, or change its own result in a second parse. */
function isUnsteady(schema: z.ZodType, seen = new Set<z.ZodType>()): boolean {
  if (seen.has(schema)) return false;
  seen.add(schema);
  const { type, coerce, discriminator } = schema.def as { type: string; coerce?: boolean; discriminator?: string };
  const inner = innerSchemas(schema).map(([, each]) => each);
  // What one option has stripped of its unknown fields may fit an earlier option.
  const isAmbiguous =
    type === 'union' && !discriminator && inner.filter((each) => innerSchemas(each).length > 0).length > 1;
  return (
    coerce === true ||
    isAmbiguous ||
    ['date', 'catch', 'pipe'].includes(type) ||
    inner.some((each) => isUnsteady(each, seen))
  );
}
