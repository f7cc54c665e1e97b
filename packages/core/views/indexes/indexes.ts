import type { AnyDefinition } from '../definition.ts';
import { columnsOf, type Column } from './kinds.ts';

/** The indexes that a view declares besides `by`. */
export interface Indexes {
  sort: Column[];
  search: string[];
  totals: Grouping[];
}

/** One entry of a view's `totals`. */
export interface Grouping {
  name: string;
  by: Column[];
  sum: readonly string[];
}

export function indexesOf({ row, sort = [], search = [], totals = {} }: AnyDefinition): Indexes {
  return {
    sort: columnsOf(row, sort),
    search: [...search],
    totals: Object.entries(totals).map(([name, { by, sum = [] }]) => ({ name, by: columnsOf(row, by), sum })),
  };
}

/** Names an index with all that decides its entries. Two versions of a view can read each other's index of one name. */
export const indexName = {
  sort: (column: Column) => `sort ${describe(column)}`,
  search: (fields: string[]) => `search ${fields.toSorted().join(' ')}`,
  totals: ({ name, by, sum }: Grouping) => ['totals', name, 'by', ...by.map(describe), 'sum', ...sum].join(' '),
};

/** Returns the names of all indexes, sorted. */
export function indexNamesOf({ sort, search, totals }: Indexes): string[] {
  const searches = search.length > 0 ? [indexName.search(search)] : [];
  return [...sort.map(indexName.sort), ...searches, ...totals.map(indexName.totals)].sort();
}

function describe({ field, kind }: Column): string {
  return `${field}:${kind}`;
}
