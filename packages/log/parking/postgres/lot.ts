import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { PendingWork } from '@tradewind/chassis/postgres/pending-work.ts';
import { MigrationWatch } from '@tradewind/chassis/postgres/migration-watch.ts';
import { ignoreMissingTable } from '@tradewind/chassis/postgres/errors.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import { advanceSequences } from '@tradewind/chassis/postgres/sequences.ts';
import type pg from 'pg';
import {
  waitsBehind,
  parkingErrors,
  type ExcludedRecord,
  type ParkResult,
  type ParkedRecord,
  type ParkingLot,
  type ParkingStatus,
} from '../port.ts';
import { toParkingError } from './failure.ts';
import { migrate } from './migrate.ts';
import { toParkedRecord, type ParkedRecordRow } from './rows.ts';
import * as sql from './statements.ts';

export interface PostgresParkingLotOptions {
  /** The consumer's own database, where the lot has a schema of its own. */
  url: string;
  /** The number of connections. Default 1, since the lot is rarely used. */
  connections?: number;
  watch?: WatchConnections | undefined;
}

/** Opens the lot in the consumer's own database, after migrating its tables. @throws CodedError `parking-unavailable` */
export async function openPostgresParkingLot({
  url,
  connections = 1,
  watch,
}: PostgresParkingLotOptions): Promise<ParkingLot & { pendingWork: PendingWork }> {
  await migrate(url);
  const pool = new StandardPool({
    url,
    schemas: ['parking'],
    connections,
    settings: { synchronous_commit: 'on' },
    queryTimeoutMs: 15_000,
    idleTimeoutMs: 10_000,
    watch,
    migrations: new MigrationWatch('parking_migrations', () => migrate(url)),
    // A restored database may be from before the lot.
    onConnect: (connection) =>
      advanceSequences(connection, [{ table: 'parking.records', column: 'record_id' }]).catch(ignoreMissingTable),
  });
  const query = async <Result extends pg.QueryResultRow>(
    statement: sql.ParkingStatement,
    values: unknown[],
  ): Promise<Result[]> => {
    try {
      return (await pool.query<Result>({ ...statement, values })).rows;
    } catch (error) {
      throw toParkingError(error);
    }
  };
  const records = async (statement: sql.ParkingStatement, values: unknown[]): Promise<ParkedRecord[]> =>
    (await query<ParkedRecordRow>(statement, values)).map(toParkedRecord);
  const find = async (group: string, id: string) => (await records(sql.FIND, [group, id]))[0];
  return {
    standing: standingReader((values) => query<StandingRow>(sql.STANDING, values)),
    async park(group, { record, key, failure, at }) {
      const { topic, partition, offset, envelope, at: takenAt } = record;
      const { code, reason, attempts, firstAt, lastAt } = failure ?? waitsBehind(at);
      const [fate] = await query<{ fate: ParkResult }>(sql.PARK, [
        group,
        key,
        failure !== undefined,
        topic,
        partition,
        offset,
        takenAt,
        JSON.stringify(envelope),
        code,
        reason,
        attempts,
        firstAt,
        lastAt,
      ]);
      return fate?.fate ?? 'free';
    },
    async redrive(group, key, by) {
      return (await query<{ records: number }>(sql.REDRIVE, [group, key ?? null, by ?? null]))[0]?.records ?? 0;
    },
    claim: (group, holder, { ttlMs, limit }) => records(sql.CLAIM, [group, holder, ttlMs, limit]),
    markHandled: async (group, id) => void (await query(sql.LEAVE, [group, id])),
    fail: async (group, id, { code, reason, attempts, firstAt, lastAt }) =>
      void (await query(sql.FAIL, [group, id, code, reason, attempts, firstAt, lastAt])),
    async drop(group, id, { at, by, reason }) {
      const [{ dropped } = { dropped: false }] = await query<{ dropped: boolean }>(sql.DROP, [
        group,
        id,
        at,
        by,
        reason,
      ]);
      const record = dropped ? await find(group, id) : undefined;
      if (!record) throw parkingErrors.error('parked-unknown', `no record is parked as ${id} in ${group}`);
      return record;
    },
    list: (group, { key, state, limit }) => records(sql.LIST, [group, key ?? null, state ?? null, limit]),
    find,
    aside: (group) => query<ExcludedRecord & pg.QueryResultRow>(sql.ASIDE, [group]),
    relocate: async (group, id, { partition, offset }) =>
      void (await query(sql.RELOCATE, [group, id, partition, offset])),
    changeReads: async (group, { add = [], remove = [] }) => void (await query(sql.CHANGE_READS, [group, add, remove])),
    pendingWork: pendingWorkOfLot(url),
    close: () => pool.close(),
  };
}

/**
 * A lot has work while a redrive is wanted, and for a while after a failure, since another process may take that record up. The
 * row of a group changes when a record leaves the lot, and when a process changes the types that the group reads.
 */
function pendingWorkOfLot(url: string): PendingWork {
  const parking = schemaNamed(url, 'parking');
  const toClauses: PendingWork['toClauses'] = ({ soon }) => [
    {
      kinds: ['parking'],
      source: `where exists (select from ${parking}.keys where wanted)
        or exists (select from ${parking}.records where state = 'parked' and last_at between ${soon} - 60000 and ${soon} + 60000)`,
    },
    {
      kinds: ['parking'],
      stamp: `(select string_agg(g::text, '' order by group_name) from ${parking}.groups g)`,
      source: '',
    },
  ];
  return { url, toClauses };
}

type StandingRow = Omit<ParkingStatus, 'dropped'> & { stamp: string | null; dropped: ParkingStatus['dropped'] | null };

/** Dropped records stay for ever, and each process polls, so they are read only when their stamp has changed. */
function standingReader(read: (values: unknown[]) => Promise<StandingRow[]>): ParkingLot['standing'] {
  const known = new Map<string, Pick<StandingRow, 'stamp' | 'dropped'>>();
  return async (group) => {
    const before = known.get(group);
    const [row] = await read([group, before?.stamp]);
    if (!row) return { keys: [], dropped: [], records: 0, wanted: false, departed: 0 };
    const { stamp, ...standing } = row;
    const dropped = row.dropped ?? before?.dropped ?? [];
    known.set(group, { stamp, dropped });
    return { ...standing, dropped };
  };
}
