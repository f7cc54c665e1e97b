import type pg from 'pg';
import type { Connection } from './connection.ts';
import { parameterOf } from './hosts.ts';
import type { MigrationWatch } from './migration-watch.ts';
import { OwnConnections, type Connections, type PostgresPoolOptions } from './own-connections.ts';
import { SharedPool } from './shared/pool.ts';
import { FENCE_PASS, standardTypes } from './standard.ts';

export { CONFLICTS, type PostgresPoolOptions } from './own-connections.ts';

type Work<T, Note> = (connection: Connection, note: Note | undefined) => Promise<T>;

const OLDER = Symbol('the database lacks migrations');

/**
 * An adapter's connections to its database. Where all services are on one database, they are borrowed from the process's
 * `SharedPool`: then the settings hold for each transaction, and nothing else may be left in a session.
 */
export class PostgresPool<Note = unknown> {
  readonly #connections: Connections<Note>;
  readonly #url: string;
  readonly #migrations: MigrationWatch | undefined;
  /** How many connections had been opened when the database was last found to have its migrations. */
  #checkedAt = 0;

  constructor(options: PostgresPoolOptions<Note>) {
    this.#connections = SharedPool.of(options.url)?.lane(options) ?? new OwnConnections(options);
    this.#url = options.url;
    this.#migrations = options.migrations;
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
    return this.withConnection((connection) => connection.query<Row>(statement));
  }

  /** Runs `work` on one connection. If `work` fails inside a transaction, closing the connection rolls it back. */
  withConnection<T>(work: Work<T, Note>): Promise<T> {
    return this.#migrations ? this.#withMigrated(this.#migrations, work) : this.#connections.withConnection(work);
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

  /** The connection goes back to the pool during a migration, which may take long and has a session of its own. */
  async #withMigrated<T>(migrations: MigrationWatch, work: Work<T, Note>): Promise<T> {
    const checkFirst: Work<T | typeof OLDER, Note> = async (connection, note) => {
      const opened = this.#connections.countOpened();
      const state = await migrations.check(connection);
      if (state === 'current') this.#checkedAt = opened;
      return state === 'older' ? OLDER : work(connection, note);
    };
    for (;;) {
      const result = await this.#connections.withConnection<T | typeof OLDER>((connection, note) =>
        (this.#connections.countOpened() === this.#checkedAt ? work : checkFirst)(connection, note),
      );
      if (result !== OLDER) return result;
      await migrations.migrate(this.#url);
    }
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
      settings: { transaction_timeout: String(limitMs), ...FENCE_PASS, ...settings },
    });
  }
}
