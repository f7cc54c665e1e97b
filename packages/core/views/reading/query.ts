import { z } from 'zod';
import type { Bounds, ListOptions, View } from '../declared-view.ts';
import { unwrapped, type Kind } from '../indexes/kinds.ts';
import { BOUNDS } from './plan.ts';

const MAX_SEARCH_LENGTH = 200;
const MEANINGS = { gt: 'above', gte: 'at or above', lt: 'below', lte: 'at or below' };

type Order = Pick<ListOptions, 'sort' | 'range' | 'search'>;

/** Returns the query parameters that a view's `sort` and `search` give its lists. */
export function orderParameters({ name, indexes: { sort, search } }: View): Record<string, z.ZodType> {
  const orders = sort.flatMap(({ field }) => [field, `-${field}`]);
  const error = `Use one of ${orders.join(', ')}. Any other field must be added to "sort" of the view ${name}.`;
  const bounds = sort.flatMap(({ field, kind }) =>
    BOUNDS.map((bound) => {
      const description = `Only rows whose ${field} is ${MEANINGS[bound]} this. The list is then sorted by ${field}.`;
      return [`${field}.${bound}`, boundOf(kind).optional().meta({ description })] as const;
    }),
  );
  const sorting = z
    .enum(orders, { error })
    .optional()
    .meta({ description: 'The field to sort by; `-` means descending.' });
  const description = `Only rows where each of these words begins a word of ${search.join(' or ')}, whatever the case and accents.`;
  return {
    ...(sort.length > 0 && { sort: sorting }),
    ...Object.fromEntries(bounds),
    ...(search.length > 0 && { search: z.string().max(MAX_SEARCH_LENGTH).optional().meta({ description }) }),
  };
}

/** Takes the parameters of `orderParameters` from a parsed query. */
export function toOrder({ indexes: { sort, search } }: View, query: Record<string, unknown>): Order {
  const boundsOf = (field: string) =>
    Object.fromEntries(BOUNDS.map((bound) => [bound, query[`${field}.${bound}`]])) as Bounds;
  return {
    ...(sort.length > 0 && { sort: query['sort'] as string | undefined }),
    ...(search.length > 0 && { search: query['search'] as string | undefined }),
    range: Object.fromEntries(sort.map(({ field }) => [field, boundsOf(field)])),
  };
}

/** Writes the options of a list as the parameters of its route. */
export function toParameters({ sort, range = {}, search }: Order): Record<string, unknown> {
  const bounds = Object.entries(range).flatMap(([field, each]) =>
    Object.entries({ ...each }).map(([bound, value]) => [`${field}.${bound}`, value] as const),
  );
  return {
    ...(sort !== undefined && { sort }),
    ...(search !== undefined && { search }),
    ...Object.fromEntries(bounds),
  };
}

/**
 * Returns the schema of a filter parameter. If the field has a fixed set of values, any other is refused as a typo,
 * instead of giving an empty list.
 */
export function filterOf(declared: unknown): z.ZodType<string> {
  const field = unwrapped(declared);
  if (field instanceof z.ZodEnum) return z.enum(field.options.map(String));
  if (field instanceof z.ZodNumber) return z.string().overwrite(toPlainNumber);
  return field instanceof z.ZodBoolean ? z.enum(['true', 'false']) : z.string();
}

/** Writes a number as the index has it, so that `1.50` finds 1.5. */
function toPlainNumber(text: string): string {
  return /^-?\d*\.?\d+(e[+-]?\d+)?$/i.test(text) ? String(Number(text)) : text;
}

function boundOf(kind: Kind): z.ZodType {
  if (kind === 'integer' || kind === 'number')
    return z.preprocess((text) => (text === '' ? NaN : text), z.coerce.number());
  if (kind === 'instant')
    return z.union([z.iso.datetime({ offset: true }), z.iso.date()], 'Send a time or a date of ISO 8601.');
  return kind === 'date' ? z.iso.date() : z.string();
}
