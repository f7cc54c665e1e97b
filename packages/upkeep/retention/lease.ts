import type { Clock } from '@tradewind/chassis/clock.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Blocker } from './blockers.ts';

/** Until when a pass runs, and what the last one has found. Times are in epoch milliseconds. */
export interface Lease {
  until: number;
  /** When the last whole pass began. */
  passedAt: number;
  blockers: Blocker[];
  /** The causes by which old data has stayed. */
  left?: string[];
}

export const leaseLevel = new TypedLevels<Lease>('retentionLease', { until: 0, passedAt: 0, blockers: [] });

const LONGEST_MS = 60_000;

/** Lets one pass run at a time. It is kept in the store whose name comes first, and only saves double work. */
export class PassLease {
  readonly #store: EventStore;
  readonly #clock: Clock;
  readonly #lastsMs: number;
  #stored = leaseLevel.absent;

  constructor(store: EventStore, clock: Clock, passMs: number) {
    this.#store = store;
    this.#clock = clock;
    this.#lastsMs = Math.min(LONGEST_MS, passMs);
  }

  async read(): Promise<Lease> {
    return (this.#stored = await leaseLevel.read(this.#store)).data;
  }

  /** Takes the lease as it was read, or renews it. @throws CodedError `stream-conflict` if another has taken it */
  async hold(): Promise<void> {
    const now = this.#clock.now();
    if (this.#stored.data.until < now + this.#lastsMs / 2) await this.#write({ until: now + this.#lastsMs });
  }

  release(passedAt: number, blockers: Blocker[], left: string[]): Promise<void> {
    return this.#write({ until: 0, passedAt, blockers, left });
  }

  async #write(change: Partial<Lease>): Promise<void> {
    const { revision, data: before } = this.#stored;
    const data = { ...before, ...change };
    await leaseLevel.write(this.#store, revision, data);
    this.#stored = { revision: revision + 1, data };
  }
}
