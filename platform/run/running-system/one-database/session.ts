import type { Broadcast } from '@tradewind/chassis/postgres/shared/pool.ts';
import { WakeupBroadcast } from '@tradewind/chassis/postgres/wakeup-broadcast.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import type pg from 'pg';

/** What the processes of a system and the command line tell each other, besides the wakeups of adapters. */
export type Notice = 'awake' | 'pause' | 'admin';

const PLATFORM = 'platform';

/** Returns the payload of a `pg_notify` on the platform's schema that wakes the listeners of one name on a channel. */
export function encodeWakeup(channel: string, name: string): string {
  return JSON.stringify([`${channel} ${name}`]);
}

/**
 * The one connection of a process that needs a session of its own. It listens for the wakeups of all adapters, holds the
 * process's advisory locks, and reads the platform's own tables. It reconnects by itself.
 */
export class PlatformSession {
  readonly #connection: WakeupBroadcast;
  readonly #schema: string;
  readonly #receivers = new Set<{ channel: string; onWakeup(name: string): void }>();
  readonly #events = localWakeup();

  /**
   * @param url stands for the platform's schema
   * @param onSilence is told for how long the connection has not answered, if it is given up for that
   */
  constructor(url: string, schema: string, onSilence: (ms: number) => void) {
    this.#schema = schema;
    this.#connection = new WakeupBroadcast({
      url,
      channel: schema,
      clock,
      onWakeup: (text) => this.#deliver(text),
      onLost: (silentMs) => {
        if (silentMs !== undefined) onSilence(silentMs);
        this.#events.wake('lost');
      },
    });
    this.channel(PLATFORM, (notice) => this.#events.wake(notice));
  }

  start(): Promise<void> {
    return this.#connection.start();
  }

  /** Whether another process listens too. */
  get hasPeers(): boolean {
    return this.#connection.hasPeers;
  }

  channel(channel: string, onWakeup: (name: string) => void): Broadcast {
    const receiver = { channel, onWakeup };
    this.#receivers.add(receiver);
    return {
      send: (names, mayWaitMs) =>
        this.#connection.send(
          [...names].map((name) => `${channel} ${name}`),
          mayWaitMs,
        ),
      close: async () => void this.#receivers.delete(receiver),
    };
  }

  /** Calls `task` on a notice of another process, or when the connection is `lost`. The result unsubscribes. */
  on(event: Notice | 'lost', task: () => void): () => void {
    return this.#events.listen(event, task);
  }

  /** Sends a notice with the next batch of wakeups, to the processes that have been heard. */
  mention(notice: Notice, mayWaitMs?: number): void {
    this.#connection.send([`${PLATFORM} ${notice}`], mayWaitMs);
  }

  /** Sends a notice now, to every process that listens. */
  async announce(notice: Notice): Promise<void> {
    await this.query('select pg_notify($1, $2)', [this.#schema, encodeWakeup(PLATFORM, notice)]);
  }

  /**
   * Runs a statement in the platform's schema.
   * @throws the driver's error, or an Error while the database does not answer
   */
  query<Row extends pg.QueryResultRow>(text: string, values: unknown[] = [], name?: string): Promise<Row[]> {
    return this.#connection.query<Row>({ text, values, ...(name !== undefined && { name }) });
  }

  close(): Promise<void> {
    return this.#connection.close();
  }

  #deliver(text: string): void {
    for (const { channel, onWakeup } of this.#receivers)
      if (text.startsWith(`${channel} `)) onWakeup(text.slice(channel.length + 1));
  }
}
