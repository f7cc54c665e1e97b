import pg from 'pg';
import type { WatchConnections } from '../connections.ts';
import { PostgresClient, applySessionSettings, type PostgresClientOptions, type SessionSettings } from './client.ts';
import { withQueryTimeout, type Connection } from './connection.ts';
import { sqlstate } from './errors.ts';

export interface PostgresPoolOptions extends PostgresClientOptions {
  /** Maximum number of connections. */
  connections: number;
  /** Applied to each connection, whatever the URL says. */
  settings: SessionSettings;
  /** Idle connections are closed after this time. Default: never. */
  idleTimeoutMs?: number;
  /** SQLSTATEs, or classes of them, after which a connection is kept. Default: conflicts with other writers. */
  expectedErrors?: readonly string[];
  watch?: WatchConnections | undefined;
}

/** Serialization failure, deadlock, unique violation. */
export const CONFLICTS = ['40001', '40P01', '23505'] as const;
const READ_ONLY = '25006';

/**
 * Connections to one database. A connection is replaced if it breaks, or if the server reports an unexpected error on
 * it: after a failover, it may still lead to the old primary.
 */
export class PostgresPool {
  readonly #pool: pg.Pool;
  readonly #expected: ReadonlySet<string>;
  readonly #queryTimeoutMs: number;
  /** Connections made since a server was last found to be read-only. */
  #fresh = new WeakSet<pg.ClientBase>();
  /** Connections that broke, or that the server's answer put in doubt. */
  #lost = 0;

  constructor({
    connections,
    settings,
    idleTimeoutMs = 0,
    expectedErrors = CONFLICTS,
    watch,
    ...options
  }: PostgresPoolOptions) {
    // As with the driver, the URL's own limit comes first.
    const queryTimeoutMs = Number(URL.parse(options.url)?.searchParams.get('query_timeout')) || options.queryTimeoutMs;
    this.#expected = new Set(expectedErrors);
    this.#queryTimeoutMs = queryTimeoutMs;
    this.#pool = new pg.Pool({
      max: connections,
      idleTimeoutMillis: idleTimeoutMs,
      Client: class extends PostgresClient {
        constructor() {
          super({ ...options, queryTimeoutMs: 0 });
        }
      },
      // Limits the wait for a free connection, so it must allow for the statements ahead. The client limits
      // connecting.
      connectionTimeoutMillis: options.queryTimeoutMs,
      onConnect: (client) => applySessionSettings(withQueryTimeout(client, queryTimeoutMs), settings),
    });
    this.#pool.on('error', () => (this.#lost += 1));
    this.#pool.on('connect', (client) => this.#fresh.add(client));
    watch?.('postgres', () => {
      const { totalCount, idleCount: idle, waitingCount: waiting } = this.#pool;
      return { busy: totalCount - idle, idle, waiting, lost: this.#lost };
    });
  }

  /** @throws the driver's error */
  query<Row extends pg.QueryResultRow>(statement: pg.QueryConfig): Promise<pg.QueryResult<Row>> {
    return this.withConnection((connection) => connection.query<Row>(statement));
  }

  /** Runs `work` on one connection. If `work` fails inside a transaction, closing the connection rolls it back. */
  async withConnection<T>(work: (connection: Connection) => Promise<T>): Promise<T> {
    const client = await this.#connect();
    let broken = false;
    client.on('error', ignore); // the running statement rejects
    try {
      return await work(withQueryTimeout(client, this.#queryTimeoutMs));
    } catch (error) {
      broken = client.getTransactionStatus() !== 'I' || !this.#expects(error);
      if (broken) this.#lost += 1;
      if (sqlstate(error) === READ_ONLY) this.#renew();
      throw error;
    } finally {
      client.off('error', ignore).release(broken);
    }
  }

  /** @throws the driver's error, or an Error if the server is read-only: a standby, or a primary that was replaced */
  async ping(): Promise<void> {
    const {
      rows: [row],
    } = await this.query<{ readOnly: boolean }>({
      name: 'ping',
      text: `select current_setting('transaction_read_only')::bool as "readOnly"`,
    });
    if (!row?.readOnly) return;
    this.#renew();
    throw new Error('the server is read-only');
  }

  close(): Promise<void> {
    return this.#pool.end();
  }

  async #connect(): Promise<pg.PoolClient> {
    for (;;) {
      const client = await this.#pool.connect();
      if (this.#fresh.has(client)) return client;
      client.release(true);
    }
  }

  /** Replaces all connections: they lead to the same read-only server. */
  #renew(): void {
    this.#fresh = new WeakSet();
  }

  #expects(error: unknown): boolean {
    const code = sqlstate(error);
    return code !== undefined && (this.#expected.has(code) || this.#expected.has(code.slice(0, 2)));
  }
}

function ignore(): void {}
