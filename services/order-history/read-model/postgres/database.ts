import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import { PostgresClient, applySessionSettings } from '@tradewind/chassis/postgres/client.ts';
import { mapTransientErrors } from '@tradewind/chassis/postgres/errors.ts';
import { PostgresPool } from '@tradewind/chassis/postgres/pool.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import pg from 'pg';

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
  const pool = new PostgresPool({
    url,
    connections,
    settings: SETTINGS,
    queryTimeoutMs: QUERY_TIMEOUT_MS,
    idleTimeoutMs: 60_000,
    types,
    watch,
  });
  return {
    query: queryOn(pool),
    async session() {
      const client = new PostgresClient({ url, queryTimeoutMs: SESSION_QUERY_TIMEOUT_MS, types });
      client.on('error', () => undefined);
      await client
        .connect()
        .then(() => applySessionSettings(client, SETTINGS))
        .catch((error: unknown) => {
          throw toStoreError(error);
        });
      return { query: queryOn(client), close: () => client.end() };
    },
    ping: () =>
      pool.ping().catch((error: unknown) => {
        throw toStoreError(error);
      }),
    close: () => pool.close(),
  };
}

function queryOn(client: Pick<PostgresPool, 'query'>): Database['query'] {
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
  return oid === INT8 ? Number : pg.types.getTypeParser(oid, format as 'text');
}
