import type { Clock } from '@tradewind/chassis/clock.ts';
import type { BacklogView } from '@tradewind/event-store/backlog.ts';
import { WINDOW_MS } from './choose.ts';
import { GRACE_MS, LEASE_MS } from './lease.ts';

/** The store's clock may gain this much on the process's between two steps, without having been set. */
const DRIFT_MS = 50;
/** The grace after a lease covers a step of this size. */
const HARMLESS_TO_LEASES_MS = GRACE_MS / 2;

/** Notices when the store's clock steps forward. All that the store has timed then seems older than it is. */
export class ClockSteps {
  /** From when on the calls of the last second are counted rightly again, on the monotonic clock. */
  ratesHoldFrom = -Infinity;
  /** From when on a lease that has ended by the store's clock has ended by its holder's too, on the monotonic clock. */
  leasesHoldFrom = -Infinity;
  readonly #clock: Clock;
  /** How far the store's clock was ahead of the monotonic one in the last view, at most. */
  #leadMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A process that has no earlier view compares the store's clock with its own time of day. */
  note({ now, aheadMs }: Pick<BacklogView, 'now' | 'aheadMs'>, askedAt: number): void {
    const elapsed = this.#clock.elapsed();
    const isFirst = this.#leadMs === undefined;
    const gainedMs = now - (this.#leadMs === undefined ? this.#clock.now() + aheadMs : elapsed + this.#leadMs);
    if (gainedMs > DRIFT_MS && !isFirst) this.ratesHoldFrom = elapsed + WINDOW_MS;
    if (gainedMs > HARMLESS_TO_LEASES_MS) this.leasesHoldFrom = elapsed + LEASE_MS;
    this.#leadMs = now - askedAt;
  }
}
