import pg from 'pg';
import type { WatchConnections } from '../connections.ts';
import { PostgresClient, applySessionSettings, type PostgresClientOptions, type SessionSettings } from './client.ts';
import { withQueryTimeout, type Connection } from './connection.ts';
import { sqlstate } from './errors.ts';
import { Failover, type Follower } from './failover.ts';
import { parameterOf } from './hosts.ts';
import type { MigrationWatch } from './migration-watch.ts';
import { readPrimary } from './primary.ts';
import { toSettingsStatement } from './session-settings.ts';
import type { Precondition } from './shared/preface.ts';
import { applyStandardSettings, standardTypes, withStandardSettings } from './standard.ts';

export interface PostgresPoolOptions<Note = unknown> extends PostgresClientOptions {
  /** Maximum number of connections. */
  connections: number;
  /** Session settings that are applied to each connection, whatever the URL says. */
  settings: SessionSettings;
  /** Whether the platform's standard settings apply too, beneath `settings`. */
  isStandard?: boolean;
  /** Idle connections are closed after this time. Default: never. */
  idleTimeoutMs?: number;
  /** SQLSTATEs, or classes of them, after which a connection is kept. Default: conflicts with other writers. */
  expectedErrors?: readonly string[];
  watch?: WatchConnections | undefined;
  /** Is called on each new connection. What it returns is given to all work on that connection. */
  onConnect?(connection: Connection): Promise<Note>;
  /** Migrates a database that was restored from before the adapter's migrations, before any work gets a connection to it. */
  migrations?: MigrationWatch | undefined;
  /** Set if the user's code holds the connections. On a shared pool, all such adapters together leave some to the others. */
  runsUserCode?: boolean;
  /** On a shared pool, the conditions of each transaction. A pooler may change the server behind a connection. */
  preconditions?: Precondition[] | undefined;
}

/** The connections behind a `PostgresPool`, which describes these methods. */
export interface Connections<Note> {
  readonly settingsStatement: string;
  /** Returns a number that grows with each new connection. */
  countOpened(): number;
  withConnection<T>(work: (connection: Connection, note: Note | undefined) => Promise<T>): Promise<T>;
  ping(): Promise<void>;
  renew(): void;
  close(): Promise<void>;
}

interface OwnConnectionsOptions<Note> extends Omit<PostgresPoolOptions<Note>, 'onConnect'> {
  onConnect?(connection: Connection, client: PostgresClient): Promise<Note>;
}

/** The SQLSTATEs of conflicts between writers: serialization failure, deadlock and unique violation. */
export const CONFLICTS = ['40001', '40P01', '23505'] as const;
const READ_ONLY = '25006';
const PING = { text: `select current_setting('transaction_read_only')::bool as "readOnly"`, types: standardTypes };

/**
 * Connections to one database. A connection is replaced if it breaks, or if the server reports an unexpected error on
 * it: after a failover, it may still lead to the old primary. `Failover` finds a former primary that reports no error.
 */
export class OwnConnections<Note> implements Connections<Note> {
  readonly settingsStatement: string;
  readonly #pool: pg.Pool;
  readonly #expected: ReadonlySet<string>;
  readonly #queryTimeoutMs: number;
  readonly #follower: Follower;
  readonly #failover: Failover | undefined;
  readonly #notes = new WeakMap<pg.ClientBase, Note>();
  /** Connections made since a server was last found to be read-only or replaced. */
  #fresh = new WeakSet<pg.ClientBase>();
  /** The number of connections that broke, or that were dropped after an unexpected error. */
  #lost = 0;
  #opened = 0;

  constructor({
    connections,
    settings,
    isStandard,
    idleTimeoutMs = 0,
    expectedErrors = CONFLICTS,
    watch,
    onConnect,
    ...options
  }: OwnConnectionsOptions<Note>) {
    // As in the driver, a `query_timeout` in the URL takes precedence.
    const queryTimeoutMs = Number(parameterOf(options.url, 'query_timeout')) || options.queryTimeoutMs;
    this.settingsStatement = toSettingsStatement(isStandard ? withStandardSettings(settings) : settings, 'session');
    this.#expected = new Set(expectedErrors);
    this.#queryTimeoutMs = queryTimeoutMs;
    this.#follower = { url: options.url, onChange: () => this.renew() };
    const failover = Failover.join(this.#follower);
    this.#failover = failover;
    this.#pool = new pg.Pool({
      max: connections,
      idleTimeoutMillis: idleTimeoutMs,
      Client: class extends PostgresClient {
        constructor() {
          super({ ...options, queryTimeoutMs: 0 }, failover && (() => failover.locate(options.url)));
          this.on('error', ignore); // The error event can be ignored, since the running statement rejects with it.
          failover?.add(this);
        }
      },
      // This limits the wait for a free connection, which lasts as long as the statements ahead. Opening a connection
      // has its own timeout in `PostgresClient`.
      connectionTimeoutMillis: options.queryTimeoutMs,
      onConnect: async (client) => {
        const connection = withQueryTimeout(client, queryTimeoutMs);
        if (isStandard) await applyStandardSettings(connection, settings);
        else if (Object.keys(settings).length > 0) await applySessionSettings(connection, settings);
        if (!(client instanceof PostgresClient)) return;
        if (failover) failover.connected(client, await readPrimary(connection));
        if (onConnect) this.#notes.set(client, await onConnect(connection, client));
      },
    });
    this.#pool.on('error', () => (this.#lost += 1));
    this.#pool.on('connect', (client) => {
      this.#opened += 1;
      this.#fresh.add(client);
    });
    watch?.('postgres', () => {
      const { totalCount, idleCount: idle, waitingCount: waiting } = this.#pool;
      return { busy: totalCount - idle, idle, waiting, lost: this.#lost };
    });
  }

  countOpened(): number {
    return this.#opened;
  }

  async withConnection<T>(work: (connection: Connection, note: Note | undefined) => Promise<T>): Promise<T> {
    const round = this.#failover?.begin();
    let client: pg.PoolClient | undefined;
    let broken = false;
    try {
      client = await this.#connect();
      return await work(withQueryTimeout(client, this.#queryTimeoutMs), this.#notes.get(client));
    } catch (error) {
      broken = client?.getTransactionStatus() !== 'I' || !this.#expects(error);
      if (broken) this.#noteFailure(client, error);
      throw error;
    } finally {
      if (round) round.running -= 1;
      client?.release(broken);
    }
  }

  async ping(): Promise<void> {
    const { rows } = await this.withConnection((connection) => connection.query<{ readOnly: boolean }>(PING));
    if (!rows[0]?.readOnly) return;
    this.renew();
    throw new Error('the server is read-only');
  }

  /**
   * Pings each idle connection. If one does not answer in time, all are replaced, since they have taken the
   * same way.
   */
  async probeIdle(withinMs: number): Promise<void> {
    const clients = await Promise.all(Array.from({ length: this.#pool.idleCount }, () => this.#pool.connect()));
    const probe = async (client: pg.PoolClient) => {
      try {
        await withQueryTimeout(client, withinMs).query(PING);
        client.release();
      } catch {
        this.#lost += 1;
        this.renew();
        client.release(true);
      }
    };
    await Promise.all(clients.map(probe));
  }

  renew(): void {
    this.#failover?.doubt();
    this.#fresh = new WeakSet();
  }

  close(): Promise<void> {
    return this.#pool.end().finally(() => this.#failover?.leave(this.#follower));
  }

  async #connect(): Promise<pg.PoolClient> {
    for (;;) {
      const client = await this.#pool.connect();
      if (this.#fresh.has(client)) return client;
      client.release(true);
    }
  }

  /** @param client undefined if no connection was made */
  #noteFailure(client: pg.PoolClient | undefined, error: unknown): void {
    if (client) this.#lost += 1;
    if (sqlstate(error) === READ_ONLY) this.renew();
    else if (!this.#expects(error)) this.#failover?.doubt();
  }

  #expects(error: unknown): boolean {
    const code = sqlstate(error);
    return code !== undefined && (this.#expected.has(code) || this.#expected.has(code.slice(0, 2)));
  }
}

function ignore(): void {}
