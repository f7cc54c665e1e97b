import type { Bounds, ListOptions, ReadOptions, View } from '../declared-view.ts';
import type { FieldValue } from '../definition.ts';
import { viewErrors } from '../errors.ts';
import { termOf } from '../fold/terms.ts';
import { rangeOfTerm, sortedRange, wordRange, type SortableBounds } from '../indexes/entries.ts';
import { indexName, type Grouping } from '../indexes/indexes.ts';
import type { Column } from '../indexes/kinds.ts';
import { toSortable } from '../indexes/order.ts';
import { searchedSpellingsOf } from '../indexes/spellings.ts';
import { groupRange } from '../indexes/totals.ts';
import { isCharacter, wordsOf } from '../indexes/words.ts';
import type { TermRange } from '../store/port.ts';

export const BOUNDS = ['gt', 'gte', 'lt', 'lte'] as const;
const MAX_SEARCHED_WORDS = 10;
const MAX_SEARCHED_CHARACTERS = 40;

type Indexed = Pick<View, 'name' | 'indexes'>;

/** A query that no declared index answers. A route turns it into a 422 for `parameter`. */
export class QueryRefused extends RangeError {
  readonly parameter: string;

  constructor(parameter: string, message: string) {
    super(message);
    this.parameter = parameter;
  }
}

/** How a sorted or searched list is read. */
export interface ScanPlan {
  /** The name of the index that the plan needs. */
  index: string;
  /** A row must have a term in each of these ranges. One range is walked, and gives the order. */
  ranges: TermRange[];
  /** Whether any of the ranges may be walked. Otherwise it is the first. */
  isAnyOrder: boolean;
  descending: boolean;
  /** The term of the first filter. */
  filter: string | undefined;
}

/** Returns the filters of a read that have a value, in their order. */
export function conditionsOf({ where = {} }: Pick<ReadOptions, 'where'>): [string, FieldValue][] {
  return Object.entries(where).flatMap(([field, value]) => (value === undefined ? [] : [[field, value]]));
}

/**
 * Chooses the index for a list.
 * @param isSpelled whether the rows have the terms of `spellingsOf`.
 * @returns undefined for a list in the order of its keys
 * @throws QueryRefused · CodedError `view-rebuilding`
 */
export function planScan(view: Indexed, options: ListOptions, isSpelled = true): ScanPlan | undefined {
  const filters = conditionsOf(options).map(([field, value]) => termOf(field, value));
  const order = orderOf(view, options);
  const words = searchedWords(view, options.search, isSpelled);
  if (order && words.length > 0)
    throw new QueryRefused('search', 'no index serves a search together with a sort or a range: leave one of them out');
  if (order) {
    const [first = '', ...others] = filters;
    const ranges = [sortedRange(order.column.field, first, order.bounds), ...others.map(rangeOfTerm)];
    return {
      index: indexName.sort(order.column),
      ranges,
      filter: filters[0],
      isAnyOrder: false,
      descending: order.descending,
    };
  }
  if (words.length === 0) return undefined;
  const ranges = [...filters.map(rangeOfTerm), ...words.map(wordRange)];
  return {
    index: indexName.search(view.indexes.search),
    ranges,
    filter: filters[0],
    isAnyOrder: true,
    descending: false,
  };
}

/**
 * Finds the totals of a name, and the groups that `where` selects.
 * @throws QueryRefused
 */
export function planTotals(
  view: Indexed,
  name: string,
  options: Pick<ReadOptions, 'where'>,
): { grouping: Grouping; range: TermRange } {
  const grouping = view.indexes.totals.find((each) => each.name === name);
  if (!grouping) throw new QueryRefused('totals', `the view ${view.name} has no totals ${name}: add them to "totals"`);
  const given = new Map(conditionsOf(options));
  const values = grouping.by.slice(0, given.size).flatMap(({ field }) => given.get(field) ?? []);
  if (values.length === given.size) return { grouping, range: groupRange(grouping, values) };
  const fields = [...given.keys()];
  throw new QueryRefused(
    fields.at(-1) ?? '',
    `the totals ${name} are filtered by the first fields of their "by": declare totals whose "by" begins with ${fields.join(', ')}`,
  );
}

function orderOf({ name, indexes }: Indexed, { sort, range = {} }: ListOptions) {
  const bounded = Object.entries(range).filter(([, bounds]) =>
    Object.values({ ...bounds }).some((each) => each !== undefined),
  );
  const fields = [
    ...new Set([...(sort === undefined ? [] : [sort.replace(/^-/, '')]), ...bounded.map(([field]) => field)]),
  ];
  const [column, other] = fields.map((field) => {
    const found = indexes.sort.find((each) => each.field === field);
    if (found) return found;
    throw new QueryRefused('sort', `the view ${name} has no order or range by ${field}: add it to "sort"`);
  });
  if (other)
    throw new QueryRefused('sort', `no index serves ${fields.join(' and ')} together: sort by the field of the range`);
  return (
    column && { column, descending: sort?.startsWith('-') ?? false, bounds: encodeBounds(column, range[column.field]) }
  );
}

function encodeBounds({ field, kind }: Column, bounds: Bounds = {}): SortableBounds {
  const encoded: SortableBounds = {};
  for (const [name, value] of Object.entries(bounds).filter(([, each]) => each !== undefined)) {
    const [bound, sortable] = [BOUNDS.find((each) => each === name), toSortable(kind, value)];
    const refuse = (fault: string) => new QueryRefused(`${field}.${name}`, `the range of ${field} ${fault}`);
    if (!bound) throw refuse(`has ${name}: there are ${BOUNDS.join(', ')}`);
    if (sortable === undefined) throw refuse(`needs a value of the kind ${kind} for ${name}`);
    if (Object.keys(encoded).some((each) => each[0] === name[0])) throw refuse('has two bounds on one side');
    encoded[bound] = sortable;
  }
  return encoded;
}

/** Returns the words of a search. The longest comes first, since it is likely to be the rarest. */
function searchedWords({ name, indexes }: Indexed, search: string | undefined, isSpelled: boolean): string[] {
  if (search === undefined) return [];
  if (indexes.search.length === 0)
    throw new QueryRefused('search', `the view ${name} cannot be searched: list the fields of its text in "search"`);
  const spellings = searchedSpellingsOf(search);
  const words = isSpelled ? spellings : wordsOf(search);
  if (words.length === 0 && spellings.length > 0)
    throw viewErrors.error('view-rebuilding', 'the index of symbols is not built yet');
  const characters = words.filter(isCharacter).length;
  if (words.length - characters > MAX_SEARCHED_WORDS)
    throw new QueryRefused('search', `a search has ${MAX_SEARCHED_WORDS} words at most`);
  if (characters > MAX_SEARCHED_CHARACTERS)
    throw new QueryRefused('search', `a search has ${MAX_SEARCHED_CHARACTERS} Chinese or Japanese characters at most`);
  return words.sort((a, b) => b.length - a.length);
}
