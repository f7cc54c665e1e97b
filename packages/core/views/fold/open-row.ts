import { conversionsIn, innerSchemas } from '@tradewind/messages/conversions.ts';
import { compiledIfHot } from '@tradewind/messages/compiled-schemas.ts';
import { copyJson } from '@tradewind/messages/copy-json.ts';
import { z } from 'zod';

type Row = Record<string, unknown>;

/** An item of a list that has passed its schema, with all keys and values that it held then. */
interface CheckedItem {
  item: unknown;
  trace: unknown[];
}

/**
 * A large row that stays parsed between the events of one batch. Its value is what `JSON.parse` would make of the stored row,
 * and the next handler may change it in place.
 */
export interface OpenRow {
  value: Row;
  lists: ReadonlyMap<string, CheckedItem[]>;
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
  const unchecked = lists.map(([name, list]) => [name, list.clone({ ...list.def, element: z.any() })] as const);
  const outer = schema.clone({ ...schema.def, shape: { ...schema.shape, ...Object.fromEntries(unchecked) } });
  return (after, before) => {
    if (Object.getPrototypeOf(after) !== Object.prototype || 'toJSON' in (after as Row))
      throw new TypeError('no plain row');
    const [checked, items] = [new Map<string, CheckedItem[]>(), new Map<string, unknown[]>()];
    for (const [name, { element }] of lists) {
      const list = checkList((after as Row)[name], element, before.lists.get(name));
      checked.set(name, list.checked);
      items.set(name, list.items);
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

/** This loop runs for each item at each event, so it fills copies of the list, which is much quicker than growing new ones. */
function checkList(list: unknown, element: z.ZodType, earlier: CheckedItem[] = []) {
  if (!Array.isArray(list) || 'toJSON' in list) throw new TypeError('no plain list');
  const items = Array.from(list as unknown[]);
  const checked = items.slice() as CheckedItem[];
  let next = 0;
  for (let place = 0; place < items.length; place += 1) {
    const item = items[place];
    const at = findItem(earlier, next, item);
    const known = at < 0 ? undefined : earlier[at];
    if (known) next = at + 1;
    if (known && matchTrace(item, known.trace, 0) === known.trace.length) checked[place] = known;
    else items[place] = (checked[place] = checkItem(item, element)).item;
  }
  return { checked, items };
}

function findItem(earlier: CheckedItem[], from: number, item: unknown): number {
  const end = Math.min(earlier.length, from + LOOK_AHEAD);
  for (let at = from; at < end; at += 1) if (earlier[at]?.item === item) return at;
  return -1;
}

function checkItem(given: unknown, element: z.ZodType): CheckedItem {
  const item = copyJson(compiledIfHot(element).parse(copyJson(given) ?? null)) ?? null;
  return { item, trace: traceOf(item, []) };
}

/** Lists a value, and then all that it holds. Objects are listed as themselves, so one that takes the place of another shows. */
function traceOf(value: unknown, trace: unknown[]): unknown[] {
  trace.push(value);
  if (typeof value !== 'object' || value === null) return trace;
  if (Array.isArray(value)) {
    trace.push(value.length);
    for (const item of value) traceOf(item, trace);
    return trace;
  }
  for (const field in value) traceOf((value as Row)[field], (trace.push(field), trace));
  trace.push(undefined);
  return trace;
}

/** @returns the place in the trace after the value; NaN if the value has changed */
function matchTrace(value: unknown, trace: unknown[], from: number): number {
  if (!Object.is(trace[from], value)) return Number.NaN;
  let at = from + 1;
  if (typeof value !== 'object' || value === null) return at;
  if (Array.isArray(value))
    return trace[at] === value.length
      ? (value as unknown[]).reduce<number>((next, item) => matchTrace(item, trace, next), at + 1)
      : Number.NaN;
  for (const field in value) at = trace[at] === field ? matchTrace((value as Row)[field], trace, at + 1) : Number.NaN;
  return trace[at] === undefined ? at + 1 : Number.NaN;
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
