import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { configErrors } from '../../config.ts';
import type { WatchConnections } from '../../connections.ts';
import { sqlstate } from '../errors.ts';
import { parameterOf, withParameters } from '../hosts.ts';
import { CONFLICTS, OwnConnections, type Connections, type PostgresPoolOptions } from '../own-connections.ts';
import { inSchema } from '../schema.ts';
import { CONNECTION_SETTINGS, standardTypes, STATEMENT_SETTINGS } from '../standard.ts';
import { Lane, type LaneHost, type Session } from './lane.ts';
import type { Precondition } from './preface.ts';
import { Semaphore } from './semaphore.ts';

export interface SharedPoolOptions {
  /** The URL for transactions. It may lead through a pooler in transaction mode. */
  url: string;
  /** The URL for what needs a session: migrations, snapshots and notifications. */
  sessionUrl: string;
  connections: number;
  /** The conditions of every transaction. */
  preconditions?: Precondition[];
  /** Gives adapters their channels on the process's one connection for notifications. */
  broadcast?(channel: string, onWakeup: (name: string) => void): Broadcast;
  /** Called once, if the pooler turns out not to keep track of prepared statements. */
  onUnprepared?(): void;
  watch?: WatchConnections | undefined;
}

/** Sends wakeups to the other processes on a database. */
export interface Broadcast {
  /** @param mayWaitMs how long they may wait for other wakeups to share a notification with */
  send(names: Iterable<string>, mayWaitMs?: number): void;
  close(): Promise<void>;
}

const POOL = 'tradewind_pool';
const QUERY_TIMEOUT_MS = 30_000;
const PING_LASTS_MS = 1_000;
/** The user's transactions leave this many connections to the platform, whose statements they may wait for. */
const KEPT_FROM_USER_CODE = 2;
const TOO_MANY_CONNECTIONS = '53300';
const FULL_SERVER = { retryMs: 100, maxWaitMs: 10_000 };
/** The SQLSTATEs that adapters get in normal operation: wrong data, conflicts, and those that our functions raise. */
const EXPECTED_ERRORS = ['22', '23', '54', 'TW', ...CONFLICTS];

/** This statement runs before any limit is set. Without parameters it is one message, so it cannot stop halfway. */
const READ_DEFAULTS = `select name, setting from pg_settings where name = any('{${Object.keys(STATEMENT_SETTINGS).join()}}')`;

/** The one pool of a process whose services are all on one database. Adapters find it by the URLs that it gives out. */
export class SharedPool {
  /** Adapters get nothing but a URL, also those of users, so a URL names its pool. */
  static readonly #open = new Map<string, SharedPool>();

  readonly #id = randomUUID();
  readonly #options: SharedPoolOptions;
  readonly #connections: OwnConnections<Session>;
  readonly #sessions = new Set<Session>();
  readonly #host: LaneHost;
  readonly #beside = new Semaphore(1);
  #ofUserCode: Semaphore | undefined;
  #prepares = true;
  #pinging: Promise<void> | undefined;
  #pingedAt = -Infinity;

  constructor(options: SharedPoolOptions) {
    const { url, connections, watch, preconditions = [] } = options;
    this.#options = options;
    // Behind a pooler, a setting of the session would reach the server connections of other clients.
    const settings = url === options.sessionUrl ? CONNECTION_SETTINGS : {};
    this.#connections = new OwnConnections<Session>({
      url,
      connections,
      settings,
      types: standardTypes,
      queryTimeoutMs: QUERY_TIMEOUT_MS,
      expectedErrors: EXPECTED_ERRORS,
      watch,
      onConnect: async (connection, client) => {
        const { rows } = await connection.query<{ name: string; setting: string }>(READ_DEFAULTS);
        const defaults = new Map(rows.map(({ name, setting }) => [name, setting]));
        const session = { client, defaults, answeredAt: performance.now() };
        this.#sessions.add(session);
        client.once('end', () => this.#sessions.delete(session));
        return session;
      },
    });
    this.#host = {
      preconditions,
      settings,
      withConnection: (work) => this.#withConnection(work),
      countOpened: () => this.#connections.countOpened(),
      ping: () => this.#ping(),
      renew: () => this.renew(),
      prepares: () => this.#prepares,
      stopPreparing: () => {
        if (this.#prepares) options.onUnprepared?.();
        this.#prepares = false;
      },
    };
    SharedPool.#open.set(this.#id, this);
  }

  /** Returns the open pool of this process that has given out a URL. */
  static of(url: string): SharedPool | undefined {
    return SharedPool.#open.get(parameterOf(url, POOL) ?? '');
  }

  /** Returns the URL by which an adapter works in a schema, on this pool. */
  urlOf(schema: string): string {
    return withParameters(inSchema(this.#options.sessionUrl, schema), { [POOL]: this.#id });
  }

  /** @throws CodedError `config-invalid` if the pool has no connection to spare for the user's code */
  lane<Note>(options: PostgresPoolOptions<Note>): Connections<Note> {
    if (!options.runsUserCode) return new Lane(this.#host, options);
    const spare = this.#options.connections - KEPT_FROM_USER_CODE;
    if (spare < 1)
      throw configErrors.error(
        'config-invalid',
        'DATABASE_CONNECTIONS: must be at least 4 for a system with tables of its own',
      );
    return new Lane(this.#host, options, (this.#ofUserCode ??= new Semaphore(spare)));
  }

  /** Runs work that opens a connection beside the pool, one at a time, since all services may ask at once. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#beside.run(work);
  }

  broadcast(channel: string, onWakeup: (name: string) => void): Broadcast | undefined {
    return this.#options.broadcast?.(channel, onWakeup);
  }

  /** Replaces the idle connections that no longer answer. The traffic also keeps a NAT from forgetting the others. */
  probe(withinMs: number): Promise<void> {
    return this.#connections.probeIdle(withinMs);
  }

  /** Cuts the connections that have not answered for a while, so that no statement waits for its timeout on a dead one. */
  cutSilent(silentMs: number): void {
    for (const { client, answeredAt } of this.#sessions)
      if (performance.now() - answeredAt >= silentMs) client.abort(new Error('the connection has gone silent'));
  }

  renew(): void {
    this.#connections.renew();
  }

  close(): Promise<void> {
    SharedPool.#open.delete(this.#id);
    return this.#connections.close();
  }

  /** Waits for one of the pool's open connections if the server has no further one, such as during a rolling deployment. */
  readonly #withConnection: LaneHost['withConnection'] = async (work) => {
    for (let waitedMs = 0; ; waitedMs += FULL_SERVER.retryMs) {
      try {
        return await this.#connections.withConnection(async (connection, session) => {
          const result = await work(connection, session);
          if (session) session.answeredAt = performance.now();
          return result;
        });
      } catch (error) {
        if (sqlstate(error) !== TOO_MANY_CONNECTIONS || waitedMs >= FULL_SERVER.maxWaitMs) throw error;
        await sleep(FULL_SERVER.retryMs);
      }
    }
  };

  /** One readiness probe asks every adapter, and they share one ping. */
  async #ping(): Promise<void> {
    if (performance.now() - this.#pingedAt < PING_LASTS_MS) return;
    await (this.#pinging ??= this.#connections.ping().finally(() => (this.#pinging = undefined)));
    this.#pingedAt = performance.now();
  }
}
