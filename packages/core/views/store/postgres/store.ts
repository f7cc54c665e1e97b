import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import { migrate } from '@tradewind/chassis/postgres/migrate.ts';
import { MigrationWatch } from '@tradewind/chassis/postgres/migration-watch.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import type pg from 'pg';
import type { Known } from '../../fold/changes.ts';
import type { Kept } from '../../fold/kept-events.ts';
import type { Changes, CommitResult, StoredCatalogue, ViewStore } from '../port.ts';
import { QUERY_TIMEOUT_MS, rethrow, SETTINGS } from './connection.ts';
import { toEntryArguments } from './entries.ts';
import { keptEventsIn, toKeptArguments } from './kept-events.ts';
import { toPublishArguments } from './readable.ts';
import { scopedReads } from './reads.ts';
import { fromColumns, toColumnLists, toColumns } from './scopes.ts';
import { openSnapshot } from './snapshot.ts';
import * as sql from './statements.ts';

const CONNECTIONS = 4;
const PURGE_BATCH_SIZE = 10_000;

/** Maps the SQLSTATEs that `views.commit_scoped` raises to commit results. */
const REFUSALS: Record<string, CommitResult> = {
  TW001: 'closed',
  TW002: 'overtaken',
  // A batch names a stream or a position twice.
  '21000': 'conflict',
  '40001': 'conflict',
  '40P01': 'conflict',
};

interface PagedRow {
  scope: string;
  key: string;
  row: string | null;
  is_last: boolean;
}

/** Brings the schema `views` up to date. @throws CodedError `view-unavailable` */
export function migrateViews(url: string): Promise<void> {
  return migrate({
    url,
    folder: new URL('./migrations', import.meta.url),
    table: 'view_migrations',
    schemas: ['views'],
    guarded: ['catalogues', 'positions', 'streams', 'rows', 'terms', 'totals', 'kept'].map((name) => `views.${name}`),
  }).catch(rethrow);
}

/** Opens the views in a service's database, after migrating their tables. @throws CodedError `view-unavailable` */
export async function openPostgresViewStore({
  url,
  watch,
}: {
  url: string;
  watch?: WatchConnections;
}): Promise<ViewStore> {
  await migrateViews(url);
  const pool = new StandardPool({
    url,
    schemas: ['views'],
    connections: CONNECTIONS,
    settings: SETTINGS,
    queryTimeoutMs: QUERY_TIMEOUT_MS,
    idleTimeoutMs: 60_000,
    expectedErrors: Object.keys(REFUSALS),
    watch,
    migrations: new MigrationWatch('view_migrations', () => migrateViews(url)),
  });
  const query = async <Row extends pg.QueryResultRow>(statement: sql.Statement, values: unknown[]) =>
    (await pool.query<Row>({ ...statement, values }).catch(rethrow)).rows;
  return {
    catalogues: async (view) =>
      (await query<StoredCatalogue>(sql.CATALOGUES, [view])).map((each) => ({
        ...each,
        live: each.live ?? undefined,
      })),
    async saveCatalogue({ view, version }, { live, writable, notes }, revision) {
      const statement = revision === 0 ? sql.CREATE_CATALOGUE : sql.UPDATE_CATALOGUE;
      return (await query(statement, [view, version, revision, live, writable, JSON.stringify(notes)])).length > 0;
    },
    load: async (generation, { keys, streams }, maxBytes) =>
      toKnown(generation, await query(sql.LOAD, [generation, ...toColumnLists(generation, keys), streams, maxBytes])),
    commit({ view, version, generation, isLive }, changes) {
      const [statement, rest] = toCommit(generation, changes);
      const counters = [JSON.stringify(changes.positions), JSON.stringify(changes.streams)];
      return pool.query({ ...statement, values: [view, version, generation, isLive, ...counters, ...rest] }).then(
        () => 'committed',
        (error: unknown) => REFUSALS[sqlstate(error) ?? ''] ?? rethrow(error),
      );
    },
    positions: (generation) => query(sql.POSITIONS, [generation]),
    countRows: async (generation, upTo) =>
      (await query<{ rows: number }>(sql.COUNT_ROWS, [generation, upTo ?? null]))[0]?.rows ?? 0,
    async findWithout(generation, { term, after = '', limit }) {
      const { scope, key } = toColumns(generation, after);
      const found = await query<PagedRow>(sql.PAGE_WITHOUT, [scope, key, `${generation}0`, limit, term]);
      const last = found.find((each) => each.is_last);
      return {
        rows: found.flatMap((each) => (each.row === null ? [] : { key: fromColumns(generation, each), row: each.row })),
        last: last && fromColumns(generation, last),
      };
    },
    purge: async (generation) =>
      (await query<{ more: boolean }>(sql.PURGE, [generation, PURGE_BATCH_SIZE]))[0]?.more ?? false,
    ...scopedReads(query),
    ...keptEventsIn(query),
    streamVersion: async ({ view, version }, stream) =>
      (await query<{ version: number }>(sql.STREAM_VERSION, [view, version, stream]))[0]?.version ?? 0,
    snapshot: (generation) => openSnapshot(url, generation),
    publish: async (of, columns, first) =>
      void (await query(sql.PUBLISH, [...toPublishArguments(url, of, columns), first ?? null])),
    ping: () => pool.ping().catch(rethrow),
    close: () => pool.close(),
  };
}

/** Returns the statement of a commit, and its values after the positions and the streams. */
function toCommit(generation: string, { rows, totals = [], kept, entries }: Changes): [sql.Statement, unknown[]] {
  if (entries) return [sql.COMMIT_ENTRIES, toEntryArguments(generation, entries)];
  const place = (each: { key: string }) => ({ ...each, ...toColumns(generation, each.key) });
  const values = [JSON.stringify(rows.map(place)), JSON.stringify(totals.map(place))];
  return kept ? [sql.COMMIT_KEEPING, [...values, ...toKeptArguments(generation, kept)]] : [sql.COMMIT, values];
}

function toKnown(
  generation: string,
  found: { scope: string; key: string; row: string | null; version: number; until: number | null }[],
): Known {
  const known = { rows: new Map<string, string>(), streams: new Map<string, number>(), kept: new Map<string, Kept>() };
  for (const { scope, key, row, version, until } of found) {
    if (until !== null) known.kept.set(fromColumns(generation, { scope, key }), { head: { number: version, until } });
    else if (row === null) known.streams.set(key, version);
    else known.rows.set(fromColumns(generation, { scope, key }), row);
  }
  return known;
}
