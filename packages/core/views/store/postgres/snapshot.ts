import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import { sendHeartbeats, SNAPSHOT_SETTINGS, StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import type pg from 'pg';
import { packRange, unpack } from '../packs.ts';
import { compareKeys, type Digest, type Position, type Snapshot, type StoredRow, type ViewVersion } from '../port.ts';
import { QUERY_TIMEOUT_MS, rethrow, SETTINGS } from './connection.ts';
import { mergeEntries } from './entries.ts';
import { fromColumns, toColumnLists } from './scopes.ts';
import * as sql from './statements.ts';

const PAGE_SIZE = 1_000;
const DIGESTED_AT_ONCE = 5_000;

/** A read-only transaction on a connection of its own. */
interface Reading {
  query<Row extends pg.QueryResultRow>(statement: sql.Statement, values: unknown[]): Promise<Row[]>;
  close(): Promise<void>;
}

/** Opens a snapshot of a generation. */
export function openSnapshot(url: string, generation: string): Promise<Snapshot> {
  return beginReading(url, (reading) => snapshotOf(reading, generation));
}

/**
 * Opens a snapshot of the live generation, which needs only the right to read.
 * @returns undefined if there is none
 */
export function openLiveSnapshot(url: string, { view, version }: ViewVersion): Promise<Snapshot | undefined> {
  return beginReading(url, async (reading) => {
    const catalogues = await reading.query<{ version: number; live: string | null }>(sql.CATALOGUES, [view]);
    const live = catalogues.find((each) => each.version === version)?.live;
    if (live) return snapshotOf(reading, live);
    await reading.close();
    return undefined;
  });
}

async function beginReading<Result>(url: string, begin: (reading: Reading) => Promise<Result>): Promise<Result> {
  const client = new StandardClient({ url, schemas: ['views'], queryTimeoutMs: QUERY_TIMEOUT_MS });
  try {
    await client.openSession({ ...SETTINGS, ...SNAPSHOT_SETTINGS });
    await client.query('begin isolation level repeatable read read only');
    sendHeartbeats(client, 'in-transaction');
    return await begin({
      query: async <Row extends pg.QueryResultRow>(statement: sql.Statement, values: unknown[]) =>
        (await client.query<Row>({ ...statement, values }).catch(rethrow)).rows,
      close: () => client.end(),
    });
  } catch (error) {
    await client.end();
    return rethrow(error);
  }
}

type ScopedRow = StoredRow & { scope: string };
type PagedRow = ScopedRow & { is_last: boolean };

async function snapshotOf({ query, close }: Reading, generation: string): Promise<Snapshot> {
  const toRow = (found: ScopedRow) => ({ key: fromColumns(generation, found), row: found.row });
  async function* rowsOfScopes(from: string, before: string): AsyncIterable<StoredRow> {
    for (let after: Omit<ScopedRow, 'row'> | undefined = { scope: from, key: '' }; after;) {
      const page: PagedRow[] = await query<PagedRow>(sql.PAGE, [after.scope, after.key, before, PAGE_SIZE]);
      yield* page.map(toRow);
      after = page.find((each) => each.is_last);
    }
  }
  async function* allRows(): AsyncIterable<StoredRow> {
    for (const [from, before] of scopeRangesOf(generation)) yield* rowsOfScopes(from, before);
  }
  async function* rowsOfKeys(sorted: string[]): AsyncIterable<StoredRow> {
    for (let keys = sorted; keys.length > 0;) {
      const page = (await query<ScopedRow>(sql.ROWS_OF_KEYS, toColumnLists(generation, keys))).map(toRow);
      yield* page;
      const last = isFullPage(page, keys.length) && page.at(-1);
      keys = last ? keys.filter((key) => compareKeys(key, last.key) > 0) : [];
    }
  }
  return {
    generation,
    positions: await query<Position>(sql.POSITIONS, [generation]),
    rows: (keys) => (keys ? rowsOfKeys(keys.toSorted(compareKeys)) : allRows()),
    entries: (terms) =>
      terms
        ? entriesOfTerms(query, generation, terms.toSorted(compareKeys))
        : mergeEntries(singleEntries(query, generation), allRows()),
    digests: (of) => digestsOf(query, generation, sql.DIGEST[of]),
    close,
  };
}

/** Returns the ranges of the column `generation` in the order of scoped keys, in which those of tenants come first. */
function scopeRangesOf(generation: string): [from: string, before: string][] {
  return [
    [`${generation}/`, `${generation}0`],
    [generation, `${generation}/`],
  ];
}

/** Reads the rows that have a term, each with its scoped term as its key. */
async function* singleEntries(query: Reading['query'], generation: string): AsyncIterable<StoredRow> {
  type Found = ScopedRow & { term: string };
  for (const [from, before] of scopeRangesOf(generation))
    for (let after: Omit<Found, 'row'> | undefined = { scope: from, term: '', key: '' }; after;) {
      const page: Found[] = await query<Found>(sql.PAGE_BY_TERM, [
        after.scope,
        after.term,
        after.key,
        before,
        PAGE_SIZE,
      ]);
      yield* page.map(({ scope, term, row }) => ({ key: fromColumns(generation, { scope, key: term }), row }));
      after = isFullPage(page, PAGE_SIZE) ? page.at(-1) : undefined;
    }
}

async function* entriesOfTerms(
  query: Reading['query'],
  generation: string,
  sorted: string[],
): AsyncIterable<StoredRow> {
  let afterKey = '';
  for (let rest = sorted; rest.length > 0;) {
    const [scopes, terms] = toColumnLists(generation, rest);
    const ranges = terms.map(packRange);
    const bounds = [ranges.map(({ from }) => from), ranges.map(({ to }) => to), terms.map(() => '').with(0, afterKey)];
    const page = await query<StoredRow & { place: number }>(sql.ROWS_OF_TERMS, [scopes, terms, ...bounds, PAGE_SIZE]);
    for (const { place, row } of page) yield* unpack(row).map((entry) => ({ key: rest[place - 1] ?? '', row: entry }));
    const last = isFullPage(page, PAGE_SIZE) ? page.at(-1) : undefined;
    rest = last ? rest.slice(last.place - 1) : [];
    afterKey = last?.key ?? '';
  }
}

async function* digestsOf(
  query: Reading['query'],
  generation: string,
  statement: sql.Statement,
): AsyncIterable<Digest> {
  type Part = { scope: string; key: string; count: number; sum: string };
  const readAfter = async ({ scope, key }: Pick<Part, 'scope' | 'key'>) =>
    (await query<Part>(statement, [scope, key, `${generation}0`, DIGESTED_AT_ONCE, generation]))[0];
  for (let part = await readAfter({ scope: generation, key: '' }); part; part = await readAfter(part))
    yield { count: part.count, sum: BigInt(part.sum) };
}
