import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { MigrationWatch } from '@tradewind/chassis/postgres/migration-watch.ts';
import { CONFLICTS, StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import { advanceSequences, type Sequence } from '@tradewind/chassis/postgres/sequences.ts';
import type pg from 'pg';
import { asTasksError, SESSION_OVER, TOPOLOGY_CHANGED } from './failure.ts';
import { migrateTasks } from './migrate.ts';

/** A statement that each connection prepares once. */
export interface Statement {
  name: string;
  text: string;
}

/** A connection, or a pool that picks one. */
export interface Queryable {
  /** Runs a statement, and returns the rows as the driver makes them. */
  rows<Row extends pg.QueryResultRow>(statement: Statement, values?: unknown[]): Promise<Row[]>;
}

/** A connection pool. Its errors become the port's `tasks-unavailable`, unless a retry would change nothing. */
export interface TasksDatabase extends Queryable {
  /** Commits all that `work` does, or nothing. */
  transaction<T>(work: (connection: Queryable) => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

const SETTINGS = {
  synchronous_commit: 'on',
  // A transaction that has lost its client, idle or half sent, releases its locks soon.
  idle_in_transaction_session_timeout: '2000',
  transaction_timeout: '10000',
  // Every statement here finds its rows by an index. Plans are made once, when the tables may have been empty,
  // and kept: a plan that scans a table would be a disaster once the table is large.
  enable_seqscan: 'off',
  enable_bitmapscan: 'off',
  enable_hashjoin: 'off',
  enable_mergejoin: 'off',
  jit: 'off',
};

/** Selects the highest id in a table whose index begins with the queue. */
const highestIn = (table: string) =>
  `(select max((select max(id) from ${table} where queue = q.id)) from tasks.queues q)`;

const SEQUENCES: Sequence[] = [
  { table: 'tasks.sessions', column: 'id' },
  { table: 'tasks.queues', column: 'id' },
  { table: 'tasks.bindings', column: 'id' },
  { table: 'tasks.dead', column: 'id', highest: highestIn('tasks.dead') },
  // A message that waits for its next attempt comes back under the id that it had.
  {
    table: 'tasks.messages',
    column: 'id',
    highest: `greatest(${highestIn('tasks.messages')}, (select max(id) from tasks.waiting))`,
  },
];

/**
 * Opens the connection pool of the work queue.
 * @param connections the most connections; they are opened as needed.
 */
export function openTasksDatabase(url: string, connections: number, watch?: WatchConnections): TasksDatabase {
  const pool = new StandardPool({
    url,
    schemas: ['tasks'],
    connections,
    settings: SETTINGS,
    queryTimeoutMs: 15_000,
    expectedErrors: [...CONFLICTS, SESSION_OVER, TOPOLOGY_CHANGED],
    watch,
    migrations: new MigrationWatch('tasks_migrations', () => migrateTasks(url)),
    onConnect: (connection) => advanceSequences(connection, SEQUENCES),
  });
  const queryableOn = (client: Connection): Queryable => ({
    rows: async <Row extends pg.QueryResultRow>(statement: Statement, values: unknown[] = []) =>
      (await client.query<Row>({ ...statement, values })).rows,
  });
  const withTasksErrors = <T>(work: (client: Connection) => Promise<T>): Promise<T> =>
    pool.withConnection(work).catch((error: unknown) => {
      throw asTasksError(error);
    });
  return {
    rows: (statement, values) => withTasksErrors((client) => queryableOn(client).rows(statement, values)),
    transaction: (work) =>
      withTasksErrors(async (client) => {
        await client.query('begin');
        const result = await work(queryableOn(client));
        await client.query('commit');
        return result;
      }),
    close: () => pool.close(),
  };
}
