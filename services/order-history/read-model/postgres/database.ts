import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import { mapTransientErrors } from '@tradewind/chassis/postgres/errors.ts';
import { MigrationWatch } from '@tradewind/chassis/postgres/migration-watch.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import { sendHeartbeats, StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import { SILENCE_LIMIT_MS, standardTypes } from '@tradewind/chassis/postgres/standard.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import type pg from 'pg';
import { migrate } from './migrate.ts';

const toStoreError = mapTransientErrors(storeErrors, 'store-unavailable');

const INT8 = 20;
const QUERY_TIMEOUT_MS = 30_000;
/**
 * The query timeout of a rebuild's session. Indexes and digests of a large generation take long; keep-alive notices a
 * dead server earlier.
 */
const SESSION_QUERY_TIMEOUT_MS = 900_000;

/** A statement that each connection prepares once. For statements whose plan does not depend on the data. */
export interface PreparedStatement {
  name: string;
  text: string;
}

/** A pool of connections to one database. */
export interface Database {
  /**
   * Runs a statement.
   * @throws CodedError `store-unavailable` if the server does not answer; its other errors as they are.
   */
  query<Row extends pg.QueryResultRow>(statement: string | PreparedStatement, values?: unknown[]): Promise<Row[]>;
  /** A connection outside the pool, which holds its locks until `close`. */
  session(): Promise<Session>;
  /**
   * Checks the connection.
   * @throws CodedError `store-unavailable` if the server does not answer, or takes no writes.
   */
  ping(): Promise<void>;
  close(): Promise<void>;
}

export type Session = Pick<Database, 'query' | 'close'>;

/**
 * PostgreSQL session settings. `synchronous_commit` is off: a crash loses rows and log offset together, and the log
 * still has those events. `enable_seqscan` is off: plans are prepared while tables may be empty, and must still use the
 * indexes. `jit` is off: without sequential scans, a query without an index looks expensive enough to be compiled each
 * time, which took a quarter of a core for five orders a second.
 */
const SETTINGS = { synchronous_commit: 'off', enable_seqscan: 'off', jit: 'off' };

export function connect(url: string, connections: number, watch?: WatchConnections): Database {
  const types = { getTypeParser };
  const pool = new StandardPool({
    url,
    connections,
    settings: SETTINGS,
    queryTimeoutMs: QUERY_TIMEOUT_MS,
    idleTimeoutMs: 60_000,
    types,
    watch,
    migrations: new MigrationWatch('read_model_migrations', () => migrate(url)),
  });
  return {
    query: queryOn(pool),
    async session() {
      const client = new StandardClient({ url, queryTimeoutMs: SESSION_QUERY_TIMEOUT_MS, types });
      await client
        .openSession({ ...SETTINGS, idle_session_timeout: String(SILENCE_LIMIT_MS) })
        .catch((error: unknown) => {
          throw toStoreError(error);
        });
      // A session may hold the lock of the rebuild, which it must lose if this process hangs.
      sendHeartbeats(client, 'between-transactions');
      return { query: queryOn(client), close: () => client.end() };
    },
    ping: () =>
      pool.ping().catch((error: unknown) => {
        throw toStoreError(error);
      }),
    close: () => pool.close(),
  };
}

function queryOn(client: Pick<StandardPool, 'query'>): Database['query'] {
  return async <Row extends pg.QueryResultRow>(statement: string | PreparedStatement, values: unknown[] = []) => {
    try {
      return (
        await client.query<Row>(typeof statement === 'string' ? { text: statement, values } : { ...statement, values })
      ).rows;
    } catch (error) {
      throw toStoreError(error);
    }
  };
}

/** Parses 64-bit integers as numbers. Here they are versions, offsets and times, which a number holds exactly. */
function getTypeParser(oid: number, format?: 'text' | 'binary') {
  return oid === INT8 ? Number : standardTypes.getTypeParser(oid, format as 'text');
}
