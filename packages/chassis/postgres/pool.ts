import type pg from 'pg';
import type { Connection } from './connection.ts';
import { parameterOf } from './hosts.ts';
import { OwnConnections, type Connections, type PostgresPoolOptions } from './own-connections.ts';
import { SharedPool } from './shared/pool.ts';
import { standardTypes } from './standard.ts';

export { CONFLICTS, type PostgresPoolOptions } from './own-connections.ts';

/**
 * An adapter's connections to its database. Where all services are on one database, they are borrowed from the process's
 * `SharedPool`: then the settings hold for each transaction, and nothing else may be left in a session.
 */
export class PostgresPool<Note = unknown> {
  readonly #connections: Connections<Note>;

  constructor(options: PostgresPoolOptions<Note>) {
    this.#connections = SharedPool.of(options.url)?.lane(options) ?? new OwnConnections(options);
  }

  /** The SQL that applies the pool's settings again, within a transaction that has run `reset all`. */
  get settingsStatement(): string {
    return this.#connections.settingsStatement;
  }

  /**
   * Runs one statement on a pooled connection.
   * @throws the driver's error
   */
  query<Row extends pg.QueryResultRow>(statement: pg.QueryConfig): Promise<pg.QueryResult<Row>> {
    return this.#connections.withConnection((connection) => connection.query<Row>(statement));
  }

  /** Runs `work` on one connection. If `work` fails inside a transaction, closing the connection rolls it back. */
  withConnection<T>(work: (connection: Connection, note: Note | undefined) => Promise<T>): Promise<T> {
    return this.#connections.withConnection(work);
  }

  /**
   * Checks that the database takes writes.
   * @throws the driver's error, or an Error if the server is read-only: a standby, or a primary that was replaced
   */
  ping(): Promise<void> {
    return this.#connections.ping();
  }

  /** Marks all connections for replacement, such as when their server is read-only or no longer the primary. */
  renew(): void {
    this.#connections.renew();
  }

  close(): Promise<void> {
    return this.#connections.close();
  }
}

/**
 * A pool for the platform's own SQL, which no setting of the server or of the process can change. The server ends a
 * transaction when its client has given up on it, so that none keeps its locks for a client that is gone in mid-statement.
 */
export class StandardPool<Note = unknown> extends PostgresPool<Note> {
  constructor({ settings, ...options }: PostgresPoolOptions<Note>) {
    const limitMs = Number(parameterOf(options.url, 'query_timeout')) || options.queryTimeoutMs;
    super({
      types: standardTypes,
      ...options,
      isStandard: true,
      settings: { transaction_timeout: String(limitMs), ...settings },
    });
  }
}
