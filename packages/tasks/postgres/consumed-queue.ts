import type { Clock } from '@tradewind/chassis/clock.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import type { DeliveryWorker, InFlightDelivery } from '../delivery-worker.ts';
import { LowWatermark } from './low-watermark.ts';
import type { StoredQueue } from './topology-cache.ts';

/** A delivery that a session has claimed. */
export interface ClaimedDelivery extends InFlightDelivery {
  queue: StoredQueue;
  /** Set if the commit that sent the message has claimed it. */
  inCommit?: true;
  /** When its handler began, by `Clock.elapsed`. */
  startedAt?: number;
}

/**
 * Claims that wait for a slot go back to their queue, where other processes can take them: after the first time if the handlers
 * are slow, and after the second in any case. That is well before a silent session is ended.
 */
const MAX_WAIT_MS = { slow: 500, quick: 2_000 };
/** Beside a handler that takes this long, a claim saves little. */
const SLOW_MS = 250;

/** A queue with the consumers that this process has on it. */
export class ConsumedQueue {
  readonly queue: string;
  readonly watermark = new LowWatermark();
  readonly #workers = new Set<DeliveryWorker<ClaimedDelivery>>();
  /** Deliveries that a commit of this process has claimed, and that wait for a slot: oldest first, each with its time. */
  readonly #offers = new Map<ClaimedDelivery, number>();
  #holds = 0;
  readonly #clock: Pick<Clock, 'elapsed'>;
  #startedAt = -Infinity;
  /** Whether messages are known to wait in the table. */
  hasBacklog = false;
  /** Whether the queue may have messages. It is false after a fetch that did not fill its slots, until a wakeup. */
  mayHaveMessages = true;

  constructor(queue: string, clock: Pick<Clock, 'elapsed'> = systemClock) {
    this.#clock = clock;
    this.queue = queue;
  }

  addConsumer(worker: DeliveryWorker<ClaimedDelivery>): void {
    this.#workers.add(worker);
    this.mayHaveMessages = true;
  }

  /**
   * Removes a consumer.
   * @returns whether it was the queue's last.
   */
  removeConsumer(worker: DeliveryWorker<ClaimedDelivery>): boolean {
    this.#workers.delete(worker);
    return this.#workers.size === 0;
  }

  get freeSlots(): number {
    let slots = 0;
    for (const worker of this.#workers) slots += worker.freeSlots;
    return slots;
  }

  /** See `Tasks.delayOf`. */
  get delayMs(): number {
    if (this.hasBacklog) return Infinity;
    if (this.#offers.size === 0 && this.freeSlots > 0) return 0;
    const [since = this.#startedAt] = this.#offers.values();
    return Math.max(1, this.#clock.elapsed() - since);
  }

  inFlight(): ClaimedDelivery[] {
    return [...[...this.#workers].flatMap((worker) => [...worker.inFlight]), ...this.#offers.keys()];
  }

  /**
   * Whether a commit should claim a message for this queue. Slow handlers without a free slot leave it to any process, unless
   * it would then overtake a claim that waits.
   */
  get takesClaims(): boolean {
    return this.#offers.size > 0 || !((this.hasBacklog || this.freeSlots === 0) && this.#isSlow);
  }

  /** Whether the claims that wait for a slot should go back to the queue. */
  get isOverdue(): boolean {
    const now = this.#clock.elapsed();
    const [since = now] = this.#offers.values();
    return now - since >= MAX_WAIT_MS[this.#isSlow ? 'slow' : 'quick'];
  }

  get #isSlow(): boolean {
    const now = this.#clock.elapsed();
    return [...this.#workers].some(({ inFlight: [oldest] }) => now - (oldest?.startedAt ?? now) >= SLOW_MS);
  }

  /** Takes back the claims that wait for a slot. The table gets them, so later claims wait until they are fetched. */
  withdrawClaims(): ClaimedDelivery[] {
    const claims = [...this.#offers.keys()].filter((claimed) => this.withdraw(claimed));
    for (const { id } of claims) this.watermark.lowerTo(id);
    if (claims.length > 0) this.hasBacklog = this.mayHaveMessages = true;
    return claims;
  }

  /** Starts a delivery that was not fetched, as soon as no older message is before it. */
  offer(claimed: ClaimedDelivery): void {
    this.#offers.set(claimed, this.#clock.elapsed());
    this.startOffers();
  }

  /** Takes an offer back. @returns false if it has started */
  withdraw(claimed: ClaimedDelivery): boolean {
    return this.#offers.delete(claimed);
  }

  /** Keeps offers from starting while older messages may be on their way. The result ends that. */
  holdOffers(): () => void {
    this.#holds += 1;
    return () => {
      this.#holds -= 1;
      this.startOffers();
    };
  }

  startOffers(): void {
    for (const [claimed, since] of this.#offers) {
      if (this.mayHaveMessages || this.#holds > 0 || this.freeSlots === 0) return;
      // A process that was frozen may have lost its claims to another.
      if (this.#clock.elapsed() - since >= MAX_WAIT_MS.quick) return;
      this.#offers.delete(claimed);
      this.dispatch(claimed);
    }
  }

  /**
   * Gives a delivery to the consumer with the most free slots.
   * @returns false if none has a free slot.
   */
  dispatch(claimed: ClaimedDelivery): boolean {
    let freest: DeliveryWorker<ClaimedDelivery> | undefined;
    for (const worker of this.#workers) if (worker.freeSlots > (freest?.freeSlots ?? 0)) freest = worker;
    if (freest) this.#startedAt = claimed.startedAt = this.#clock.elapsed();
    freest?.start(claimed);
    return freest !== undefined;
  }
}
