import pg from 'pg';
import type { Clock } from '../clock.ts';
import { KeyedQueue } from '../keyed-queue.ts';
import { TIMED_OUT } from './connection.ts';
import { isPermanent } from './errors.ts';
import { Failover } from './failover.ts';
import { SharedPool, type Broadcast } from './shared/pool.ts';
import { StandardClient } from './standard-client.ts';

/**
 * Wakeups are batched at this interval, and never sent with an append, because PostgreSQL commits transactions with a
 * NOTIFY one at a time.
 */
const SEND_INTERVAL_MS = 5;
/** A slow NOTIFY means that the machines are busy. The next one waits this many times its duration, up to a limit. */
const PAUSES_PER_TRIP = 4;
const MAX_SEND_INTERVAL_MS = 50;
const QUERY_TIMEOUT_MS = 5_000;
const SETTINGS = {
  synchronous_commit: 'off',
  enable_seqscan: 'off',
  jit: 'off',
  transaction_timeout: String(QUERY_TIMEOUT_MS),
};
const CLOSE_TIMEOUT_MS = 1_000;
const RECONNECT_MS = 500;
const HEARTBEAT_MS = 10_000;
const PEER_TIMEOUT_MS = 3 * HEARTBEAT_MS;
/** The largest notification payload. PostgreSQL's limit is 8,000 bytes. */
const MAX_PAYLOAD_BYTES = 7_900;
const NOTIFY = 'select pg_notify($1, $2)';
/** The payload of a process that closes its broadcast. Without it, the others would go on sending for a while. */
const FAREWELL = 'farewell';

interface WakeupBroadcastOptions {
  url: string;
  /** PostgreSQL channel that the processes share. */
  channel: string;
  clock: Clock;
  /** Called with the name of a wakeup that another process sent. */
  onWakeup(name: string): void;
  /** Called when the connection is lost. `silentMs` is how long it has given no answer, if that is the reason. */
  onLost?(silentMs: number | undefined): void;
}

/** Opens a broadcast: on the connection that a shared pool has for all adapters, or else on one of its own. */
export async function openBroadcast(options: WakeupBroadcastOptions): Promise<Broadcast> {
  const shared = SharedPool.of(options.url)?.broadcast(options.channel, options.onWakeup);
  if (shared) return shared;
  const own = new WakeupBroadcast(options);
  await own.start();
  return own;
}

/**
 * Broadcasts wakeups to the other processes on a database, over a connection of its own. Each process sends heartbeats,
 * and sends wakeups only while it receives heartbeats of others. A wakeup may be lost, so listeners also poll.
 */
export class WakeupBroadcast {
  readonly #options: WakeupBroadcastOptions;
  /** When another process was last heard, by the process id of its PostgreSQL backend. */
  readonly #peers = new Map<number, number>();
  readonly #pending = new Set<string>();
  /** The client, while it is connected or connecting. */
  #client: pg.Client | undefined;
  /** The driver takes one statement at a time. */
  readonly #turns = new KeyedQueue();
  #listening = false;
  #scheduled = false;
  #nextSendAt = 0;
  #closed = false;
  #cancelTimer: () => void = () => undefined;

  constructor(options: WakeupBroadcastOptions) {
    this.#options = options;
  }

  /**
   * Connects and starts listening. It never fails: without a connection it retries, and there are no wakeups until
   * then.
   */
  async start(): Promise<void> {
    const { url, channel } = this.#options;
    const client = new StandardClient({ url, queryTimeoutMs: QUERY_TIMEOUT_MS });
    this.#client = client;
    // A former primary may keep this connection open, but gets no notifications from processes on the new primary.
    const follower = { url, onChange: () => this.#lost(client) };
    const failover = Failover.join(follower);
    client.once('end', () => {
      failover?.leave(follower);
      this.#lost(client);
    });
    try {
      await client.openSession(SETTINGS);
      const {
        rows: [own],
      } = await client.query<{ pid: number }>('select pg_backend_pid() as pid');
      client.on('notification', ({ payload = '', processId }) => {
        if (processId !== own?.pid) this.#heard(processId, payload);
      });
      await client.query(`listen ${pg.escapeIdentifier(channel)}`);
    } catch {
      return this.#lost(client);
    }
    // The broadcast was closed while it was connecting.
    if (this.#client !== client) return void client.end().catch(() => undefined);
    this.#listening = true;
    this.#greet();
  }

  /**
   * Sends wakeups to the other processes with the next batch.
   * @param mayWaitMs how long they may wait for other wakeups to share a batch with
   */
  send(names: Iterable<string>, mayWaitMs = 0): void {
    if (!this.#listening || this.#peers.size === 0) return;
    for (const name of names) this.#pending.add(name);
    const sendPending = () => void (this.#pending.size > 0 && this.#schedule());
    if (mayWaitMs > 0) this.#options.clock.after(mayWaitMs, sendPending);
    else sendPending();
  }

  /** Whether another process has been heard lately. */
  get hasPeers(): boolean {
    return this.#peers.size > 0;
  }

  /**
   * Runs a statement in the session that listens. A session that does not answer is replaced.
   * @throws the driver's error, or an Error while there is no session
   */
  async query<Row extends pg.QueryResultRow>(statement: pg.QueryConfig): Promise<Row[]> {
    const client = this.#client;
    if (!client || !this.#listening) throw new Error('the connection for notifications is not open');
    try {
      return (await this.#turns.run([''], () => client.query<Row>(statement))).rows;
    } catch (error) {
      if (!isPermanent(error)) this.#lost(client, error);
      throw error;
    }
  }

  /** Closes the connection, without waiting for a server that does not answer. */
  async close(): Promise<void> {
    const { clock, channel } = this.#options;
    const client = this.#client;
    const farewell =
      client && this.#listening && this.#turns.run([''], () => client.query(NOTIFY, [channel, FAREWELL]));
    this.#closed = true;
    this.#listening = false;
    this.#client = undefined;
    this.#cancelTimer();
    await new Promise<void>((resolve) => {
      const cancel = clock.after(CLOSE_TIMEOUT_MS, resolve);
      void Promise.resolve(farewell)
        .finally(() => client?.end())
        .catch(() => undefined)
        .then(cancel)
        .then(resolve);
    });
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    const { clock } = this.#options;
    clock.after(Math.max(0, this.#nextSendAt - clock.elapsed()), () => void this.#flush());
  }

  /** Sends one batch at a time. Names that arrive in the meantime go with the next one. */
  async #flush(): Promise<void> {
    const { clock, channel } = this.#options;
    const [client, page] = [this.#client, this.#page()];
    const sentAt = clock.elapsed();
    try {
      const notify = { name: 'notify', text: NOTIFY, values: [channel, page] };
      if (client) await this.#turns.run([''], () => client.query(notify));
    } catch (error) {
      if (client) this.#lost(client, error);
    }
    const intervalMs = Math.max(SEND_INTERVAL_MS, PAUSES_PER_TRIP * (clock.elapsed() - sentAt));
    this.#nextSendAt = sentAt + Math.min(intervalMs, MAX_SEND_INTERVAL_MS);
    this.#scheduled = false;
    if (this.#pending.size > 0) this.#schedule();
  }

  /** Takes as many pending names as fit into one notification. */
  #page(): string {
    const names: string[] = [];
    let bytes = 0;
    for (const name of this.#pending) {
      bytes += Buffer.byteLength(JSON.stringify(name)) + 1;
      if (bytes > MAX_PAYLOAD_BYTES && names.length > 0) break;
      names.push(name);
      this.#pending.delete(name);
    }
    return JSON.stringify(names);
  }

  /** Sends a heartbeat: a notification without names. */
  #greet(): void {
    const { clock } = this.#options;
    for (const [peer, at] of this.#peers) if (at + PEER_TIMEOUT_MS < clock.elapsed()) this.#peers.delete(peer);
    this.#schedule();
    this.#cancelTimer();
    this.#cancelTimer = clock.after(HEARTBEAT_MS, () => this.#greet());
  }

  #heard(peer: number, payload: string): void {
    if (payload === FAREWELL) return void this.#peers.delete(peer);
    const stranger = !this.#peers.has(peer);
    this.#peers.set(peer, this.#options.clock.elapsed());
    if (stranger) this.#schedule();
    for (const name of decodeNames(payload)) this.#options.onWakeup(name);
  }

  /** Reconnects after the connection broke or timed out. */
  #lost(client: pg.Client, error?: unknown): void {
    if (this.#client !== client) return;
    this.#client = undefined;
    this.#listening = false;
    client.end().catch(() => undefined);
    this.#cancelTimer();
    if (this.#closed) return;
    this.#options.onLost?.(error instanceof Error && error.message === TIMED_OUT ? QUERY_TIMEOUT_MS : undefined);
    this.#cancelTimer = this.#options.clock.after(RECONNECT_MS, () => void this.start());
  }
}

/** Parses the wakeup names in a notification. Anything else that is sent on the channel is ignored. */
function decodeNames(payload: string): string[] {
  try {
    const names: unknown = JSON.parse(payload);
    return Array.isArray(names) ? names.filter((name) => typeof name === 'string') : [];
  } catch {
    return [];
  }
}
