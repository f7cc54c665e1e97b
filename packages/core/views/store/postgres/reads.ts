import type pg from 'pg';
import type { Entry, RowQuery, Scope, StoredEntry, StoredRow, StoredTotal, TermRange, ViewStore } from '../port.ts';
import { toEntryStatement } from './entries.ts';
import { suffixOf } from './scopes.ts';
import * as sql from './statements.ts';

export type Query = <Row extends pg.QueryResultRow>(statement: sql.Statement, values: unknown[]) => Promise<Row[]>;

/** Creates the methods of the store that read one scope of a live generation. */
export function scopedReads(
  query: Query,
): Pick<ViewStore, 'read' | 'readEntries' | 'scan' | 'countEntries' | 'totals'> {
  const inScope = <Row extends pg.QueryResultRow>(of: Scope, statement: sql.Statement, values: unknown[]) =>
    query<Row>(statement, [of.view, of.version, suffixOf(of.tenant), ...values]);
  return {
    read: (of, wanted) => inScope<StoredRow>(of, ...toStatement(wanted)).then(withoutPlaceholder),
    readEntries: (of, wanted) => inScope<StoredEntry>(of, ...toEntryStatement(wanted)).then(withoutPlaceholder),
    scan(of, { range: { from, to }, having, isOneTermEach, descending, after, limit, maxBytes }) {
      // No row has the empty key, so the first page begins exactly at its end of the range.
      const { term, key } = after ?? { term: descending ? to : from, key: '' };
      const { tested, all } = descending ? sql.SCAN_DOWN : sql.SCAN_UP;
      const [statement, tests] = isOneTermEach && having.length === 0 ? [all, []] : [tested, toLists(having)];
      return inScope<StoredRow & Entry>(of, statement, [term, key, from, to, limit, maxBytes, ...tests]).then(
        withoutPlaceholder,
      );
    },
    countEntries: async (of, ranges, most) =>
      (await inScope<{ entries: number }>(of, sql.COUNT_ENTRIES, [...toLists(ranges), most])).map(
        ({ entries }) => entries,
      ),
    totals: (of, { from, to }, limit) =>
      inScope<StoredTotal>(of, sql.TOTALS, [from, to, limit]).then(withoutPlaceholder),
  };
}

/** A live generation without matches gives one row of nulls, and a version without a live generation gives no row. */
function withoutPlaceholder<Row extends object>(found: Row[]): Row[] | undefined {
  const [first] = found;
  return first && (Object.values(first).includes(null) ? [] : found);
}

function toLists(ranges: TermRange[]): [string[], string[]] {
  return [ranges.map(({ from }) => from), ranges.map(({ to }) => to)];
}

function toStatement(query: RowQuery): [sql.Statement, unknown[]] {
  if ('key' in query) return [sql.READ_KEY, [query.key]];
  const { terms, afterKey, limit, maxBytes } = query;
  const [first, ...others] = terms;
  return first === undefined
    ? [sql.READ_ALL, [afterKey, limit, maxBytes]]
    : [sql.READ_TERMS, [afterKey, limit, maxBytes, first, others]];
}
