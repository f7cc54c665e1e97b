import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { isNotOffered } from '@tradewind/chassis/postgres/errors.ts';
import { readPrimary } from '@tradewind/chassis/postgres/primary.ts';
import type { Precondition } from '@tradewind/chassis/postgres/shared/preface.ts';
import pg from 'pg';
import type { DatabaseIdentity } from '../continuity/port.ts';

export const REPLACED = 'the database was restarted or replaced';

/** A restore into the same database makes the tables anew, so the OID of `events` is part of the identity. */
const OIDS = `
  select oid::text as database, to_regclass('events')::oid::text as events,
    current_setting('synchronous_standby_names') <> '' as "isSynchronous"
  from pg_database where datname = current_database()`;

/** A server that was restored from a backup has replayed only commits from before its start. */
const WAS_STANDBY = 'select where pg_last_xact_replay_timestamp() > pg_postmaster_start_time()';

/**
 * Asks a connection which database it leads to: by the server's system identifier and timeline, and by OIDs.
 * @returns undefined for a standby
 */
export async function identify(connection: Connection): Promise<DatabaseIdentity | undefined> {
  const primary = await readPrimary(connection);
  if (!primary) return undefined;
  const [oids] = (await connection.query<{ database: string; events: string | null; isSynchronous: boolean }>(OIDS))
    .rows;
  const system = await readSystemIdentifier(connection);
  const identity = [system, primary.timeline, oids?.database, oids?.events].join('/');
  return {
    identity: system !== undefined && primary.timeline > 0 ? identity : undefined,
    run: `${identity}@${primary.startedAt}`,
    startedAt: 1_000 * Number(primary.startedAt),
    isBlank: !oids?.events,
    ...(oids?.isSynchronous && { isSynchronous: true }),
  };
}

/**
 * Asks by one statement whether a connection still leads to the same run of a database, which keeps its identity.
 * @param lags a condition that is evaluated too
 * @returns undefined if it may be another run
 * @throws the driver's error, also if the tables are gone
 */
export async function confirmRun(connection: Connection, run: string, lags: string) {
  const text = `
    select current_setting('synchronous_standby_names') <> '' as "isSynchronous", ${lags} as lags
    where ${selectRun(undefined)} = $1 and not pg_is_in_recovery()`;
  const statement = { name: 'confirm-run', text, values: [markOf(run)] };
  const found = await connection.query<{ isSynchronous: boolean; lags: boolean | null }>(statement);
  return found.rows[0];
}

/** Returns `DatabaseIdentity.promotedFrom`, which is the same throughout a run. */
export async function findFormerPrimary(connection: Connection, { identity = '' }: DatabaseIdentity) {
  const [system, timeline, ...oids] = identity.split('/');
  if (!(Number(timeline) > 1)) return undefined;
  try {
    const { rowCount } = await connection.query(WAS_STANDBY);
    return rowCount === 1 ? [system, Number(timeline) - 1, ...oids].join('/') : undefined;
  } catch (error) {
    if (!isNotOffered(error)) throw error;
    return undefined;
  }
}

/**
 * Returns what ties a transaction to one `run` of a database, where its connection proves nothing: behind a pooler, the
 * server may have been restarted or replaced. A server's system identifier and timeline change only with a restart or
 * the end of its recovery.
 */
export function pinRun(
  run: string,
  schema: string | undefined,
): { settings: Record<string, string>; precondition: Precondition } {
  const [, , , events] = run.split(/[/@]/);
  return {
    settings: { 'tradewind.events_table': events || '0' },
    precondition: {
      holds: `${selectRun(schema)} = ${pg.escapeLiteral(markOf(run))}`,
      reason: REPLACED,
    },
  };
}

/** Returns the parts of a run that any user can read, and that tell it from every other. */
function markOf(run: string): string {
  const [, , database, events, startedAt] = run.split(/[/@]/);
  return [database, events, startedAt].join('/');
}

/** Returns the SQL for the `markOf` the present run. */
function selectRun(schema: string | undefined): string {
  return `concat_ws('/', (select oid from pg_database where datname = current_database()),
    coalesce(to_regclass('${schema === undefined ? '' : `${schema}.`}events')::oid::text, ''), extract(epoch from pg_postmaster_start_time()))`;
}

/** Makes the connection's appends fail once a restore has recreated the table `events`. `begin_append` checks that. */
export async function pinEventsTable(connection: Connection): Promise<void> {
  await connection.query(
    `select set_config('tradewind.events_table', coalesce(to_regclass('events')::oid, 0)::text, false)`,
  );
}

export async function readSystemIdentifier(connection: Connection): Promise<string | undefined> {
  try {
    const { rows } = await connection.query<{ id: string }>(
      'select system_identifier::text as id from pg_control_system()',
    );
    return rows[0]?.id;
  } catch (error) {
    if (!isNotOffered(error)) throw error;
    return undefined; // Some managed servers refuse this function.
  }
}
