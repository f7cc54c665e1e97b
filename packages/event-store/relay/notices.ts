import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { OutboxRow } from '../outbox.ts';

/** A lane is busy if one scan finds the rows of this many sagas or aggregates. */
const BUSY_FROM = 3;
/** A leader that has said that it is busy looks at this interval without being told. */
const POLL_EVERY_MS = 24;
/** The others stay quiet for this long. The leader looks for a little longer, since its notice takes time. */
const QUIET_MS = 1_000;
const POLLS_FOR_MS = 1_200;
const BUSY = 'busy ';

/**
 * Tells the process that leads a lane of the outbox about the commits of other processes. Each notice costs the database a
 * transaction for every process. So a busy leader says that it will look by itself, and the others send none meanwhile.
 */
export class RelayNotices {
  readonly #clock: Clock;
  readonly #wakeup: Wakeup | undefined;
  readonly #send: (name: string) => void;
  readonly #lanes = new Map<string, { heardAt: number; quietUntil: number; pollsUntil: number; cancel?(): void }>();

  /** @param send broadcasts a name to the other processes, which pass it to `receive` */
  constructor(clock: Clock, wakeup: Wakeup | undefined, send: (name: string) => void) {
    this.#clock = clock;
    this.#wakeup = wakeup;
    this.#send = send;
  }

  /** Tells the leader of a commit, unless it looks by itself. */
  tell(channel: string): void {
    if (this.#clock.elapsed() >= this.#laneOf(channel).quietUntil) this.#send(channel);
  }

  receive(name: string): void {
    const [channel, now] = [name.replace(BUSY, ''), this.#clock.elapsed()];
    Object.assign(this.#laneOf(channel), name === channel ? { heardAt: now } : { quietUntil: now + QUIET_MS });
    this.#wakeup?.wake(channel);
  }

  /** Notes what the leader has found. A leader that hears of no other process has nobody to keep quiet. */
  noteScan(channel: string, rows: OutboxRow[]): void {
    const [lane, now] = [this.#laneOf(channel), this.#clock.elapsed()];
    const hasOthers = now < lane.pollsUntil || now - lane.heardAt < QUIET_MS;
    if (!hasOthers || lane.pollsUntil - now > POLLS_FOR_MS / 2) return;
    if (new Set(rows.map(({ envelope }) => envelope.correlationid)).size < BUSY_FROM) return;
    lane.pollsUntil = now + POLLS_FOR_MS;
    this.#send(BUSY + channel);
    lane.cancel?.();
    const poll = () => {
      this.#wakeup?.wake(channel);
      if (this.#clock.elapsed() < lane.pollsUntil) lane.cancel = this.#clock.after(POLL_EVERY_MS, poll);
    };
    poll();
  }

  stop(): void {
    for (const { cancel } of this.#lanes.values()) cancel?.();
  }

  #laneOf(channel: string) {
    const lane = this.#lanes.get(channel) ?? { heardAt: -Infinity, quietUntil: -Infinity, pollsUntil: -Infinity };
    this.#lanes.set(channel, lane);
    return lane;
  }
}
