import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { ignoreMissingTable } from '@tradewind/chassis/postgres/errors.ts';
import type { MigrationWatch } from '@tradewind/chassis/postgres/migration-watch.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import { schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import { advanceSequences, toLagCondition, type Sequence } from '@tradewind/chassis/postgres/sequences.ts';
import { SharedPool } from '@tradewind/chassis/postgres/shared/pool.ts';
import { toPrefaceExpression, type Precondition } from '@tradewind/chassis/postgres/shared/preface.ts';
import { FENCE_PASS } from '@tradewind/chassis/postgres/standard.ts';
import type pg from 'pg';
import type { Continuity, DatabaseIdentity } from '../continuity/port.ts';
import { storeErrors } from '../port.ts';
import { toStoreError, EXPECTED_SQLSTATES } from './errors.ts';
import { guestStatements, type GuestStatements } from './guest-statements.ts';
import { confirmRun, findFormerPrimary, identify, pinEventsTable, pinRun } from './identify.ts';

/** A statement that each connection prepares once. One with an empty name has no parameters, and is sent as a text. */
export interface Statement {
  name: string;
  text: string;
}

/** A small pool of connections to one database. */
export interface Database {
  /**
   * For a schema on a shared pool: the SQL expression by which another store's transaction switches to this store, and
   * that by which one returns to it. `id` changes whenever they do.
   */
  entry?: { id: string; schema: string; sql: string; returnSql: string };
  /**
   * Runs a statement.
   * @throws whatever the driver throws.
   */
  send<Row extends pg.QueryResultRow>(statement: Statement, values: unknown[]): Promise<pg.QueryResult<Row>>;
  /**
   * Runs a statement, and returns its rows.
   * @throws CodedError of the port.
   */
  query<Row extends pg.QueryResultRow>(statement: Statement, values?: unknown[]): Promise<Row[]>;
  /** Whether the fence is up. Until then an earlier release may serve, which reads only whole envelopes. */
  isFenced(): boolean;
  /** Returns the same database as another connection reaches it, in a transaction that is open there. */
  within(connection: Connection): GuestStatements;
  /**
   * Checks the connection.
   * @throws CodedError `store-unavailable` if the server does not answer, or takes no writes.
   */
  ping(): Promise<void>;
  close(): Promise<void>;
}

/**
 * Session settings. Commits are durable whatever the database's default. Index
 * scans are forced, since each plan is made once, before there are statistics, and must not be remade for each array
 * parameter. The fence's pass is for appends in a transaction of the user's.
 */
const SETTINGS = {
  synchronous_commit: 'on',
  plan_cache_mode: 'force_generic_plan',
  enable_seqscan: 'off',
  enable_mergejoin: 'off',
  enable_hashjoin: 'off',
  jit: 'off',
  ...FENCE_PASS,
};

const UNPINNED = { 'tradewind.events_table': '' };

/** The sequence that events and outgoing tasks share. */
const POSITIONS: Sequence = {
  name: 'positions',
  highest: 'greatest((select max(position) from events), (select max(id) from outbox_tasks))',
};

/** A connection pool for a database. It follows the database to another server after a failover or restore. */
export interface Connections extends Database, Required<Pick<Continuity, 'identify' | 'advancePositions'>> {
  /** Returns the same pool, tied to one `DatabaseIdentity.run`: after a restart or restore it refuses statements. */
  bind(run: string): Database;
}

export function connect(
  url: string,
  connections: number,
  watch?: WatchConnections,
  migrations?: MigrationWatch,
): Connections {
  const options = {
    url,
    connections,
    settings: SETTINGS,
    queryTimeoutMs: 30_000,
    idleTimeoutMs: 60_000,
    expectedErrors: EXPECTED_SQLSTATES,
    watch,
  };
  const onConnect = async (connection: Connection) => {
    await pinEventsTable(connection);
    return (await identify(connection))?.run;
  };
  // A connection of its own stays with one run of the database. On a shared pool, each transaction checks the run.
  const schema = SharedPool.of(url) && schemaOf(url);
  const pool = new StandardPool({ ...options, migrations, ...(!schema && { onConnect }) });
  const withinFor = (run: string | undefined) => (connection: Connection) => {
    const own = schemaOf(url);
    const pin = run === undefined ? undefined : pinRun(run, own);
    return guestStatements(
      connection,
      { ...SETTINGS, ...pin?.settings, ...(own && { search_path: own }) },
      pin ? [pin.precondition] : [],
    );
  };
  const isFenced = () => migrations?.isFenced ?? false;
  const bind = (run: string): Database => {
    if (!schema) return { ...toDatabase(pool, run, withinFor(run)), isFenced };
    const { settings, precondition } = pinRun(run, schema);
    const pinned = { ...options, settings: { ...SETTINGS, ...settings }, preconditions: [precondition] };
    return {
      ...toDatabase(new StandardPool(pinned), undefined, withinFor(run)),
      isFenced,
      entry: toEntry(`${schema}@${run}`, schema, settings, [precondition]),
    };
  };
  let last: { run: string; database: Database } | undefined;
  let known: DatabaseIdentity | undefined;
  const identifyBeside = (before: DatabaseIdentity | undefined) =>
    pool.withConnection(async (connection, run) => {
      const found = await identifyAgain(connection, before);
      if (!schema && found?.run !== run) pool.renew();
      if (!found) throw new Error('the server is a standby');
      return found;
    });
  return {
    ...toDatabase(pool, undefined, withinFor(undefined)),
    isFenced,
    ...(schema && {
      entry: toEntry(schema, schema, UNPINNED, []),
    }),
    bind: (run) => (last = last?.run === run ? last : { run, database: bind(run) }).database,
    async identify() {
      // The tables of the known database may be gone.
      const found = await identifyBeside(known).catch(ignoreMissingTable).catch(rethrowAsStoreError);
      return (known = found ?? (await identifyBeside(undefined).catch(rethrowAsStoreError)));
    },
    advancePositions: () =>
      pool.withConnection((connection) => advanceSequences(connection, [POSITIONS])).catch(rethrowAsStoreError),
  };
}

/**
 * Identifies a database, by one statement if it is still the `known` one.
 * @returns undefined for a standby
 */
async function identifyAgain(
  connection: Connection,
  known: DatabaseIdentity | undefined,
): Promise<DatabaseIdentity | undefined> {
  const confirm = (found: DatabaseIdentity | undefined) =>
    found && !found.isBlank ? confirmRun(connection, found.run, toLagCondition(POSITIONS)) : undefined;
  const same = await confirm(known);
  const found = same ? known : await identifyAnew(connection);
  const state = same ?? (await confirm(found));
  if (!found || !state) return found;
  const { isSynchronous: _wasSynchronous, reusesPositions: _reusedPositions, ...lasting } = found;
  return {
    ...lasting,
    ...(state.isSynchronous && { isSynchronous: true }),
    ...(state.lags && { reusesPositions: true }),
  };
}

async function identifyAnew(connection: Connection): Promise<DatabaseIdentity | undefined> {
  const found = await identify(connection);
  const promotedFrom = found && (await findFormerPrimary(connection, found));
  return found && { ...found, ...(promotedFrom && { promotedFrom }) };
}

function toEntry(id: string, schema: string, settings: Record<string, string>, preconditions: Precondition[]) {
  const all = { ...settings, search_path: schema };
  return { id, schema, sql: toPrefaceExpression(all, preconditions), returnSql: toPrefaceExpression(all, []) };
}

function toDatabase(
  pool: StandardPool<string | undefined>,
  bound: string | undefined,
  within: Database['within'],
): Omit<Database, 'isFenced'> {
  const send = <Row extends pg.QueryResultRow>({ name, text }: Statement, values: unknown[]) =>
    pool.withConnection((connection, run) => {
      if (bound !== undefined && run !== bound) throw storeErrors.error('store-unchecked');
      return connection.query<Row>(name === '' ? text : { name, text, values });
    });
  return {
    send,
    within,
    async query<Row extends pg.QueryResultRow>(statement: Statement, values: unknown[] = []) {
      try {
        return (await send<Row>(statement, values)).rows;
      } catch (error) {
        throw toStoreError(error);
      }
    },
    ping: () => pool.ping().catch(rethrowAsStoreError),
    close: () => pool.close(),
  };
}

function rethrowAsStoreError(error: unknown): never {
  throw toStoreError(error);
}
