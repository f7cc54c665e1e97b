import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import { sendHeartbeats, SNAPSHOT_SETTINGS, StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import type pg from 'pg';
import { compareKeys, type Position, type Snapshot, type StoredRow, type ViewVersion } from '../port.ts';
import { QUERY_TIMEOUT_MS, rethrow, SETTINGS } from './connection.ts';
import { fromColumns, toColumnLists } from './scopes.ts';
import * as sql from './statements.ts';

const PAGE_SIZE = 1_000;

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
    async *rows(keys) {
      if (keys) return yield* rowsOfKeys(keys.toSorted(compareKeys));
      // The scoped keys of tenants come before all others.
      yield* rowsOfScopes(`${generation}/`, `${generation}0`);
      yield* rowsOfScopes(generation, `${generation}/`);
    },
    close,
  };
}
