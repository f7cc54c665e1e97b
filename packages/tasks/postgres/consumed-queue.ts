import type { DeliveryWorker, InFlightDelivery } from '../delivery-worker.ts';
import { LowWatermark } from './low-watermark.ts';
import type { StoredQueue } from './topology-cache.ts';

/** A delivery that a session has claimed. While one that was offered has no row, its `id` and `session` are 0. */
export interface ClaimedDelivery extends InFlightDelivery {
  queue: StoredQueue;
}

/** A queue with the consumers that this process has on it. */
export class ConsumedQueue {
  readonly queue: string;
  readonly watermark = new LowWatermark();
  readonly #workers = new Set<DeliveryWorker<ClaimedDelivery>>();
  /** Deliveries that were offered in this process and wait for a slot, oldest first. */
  readonly #offers = new Set<ClaimedDelivery>();
  #holds = 0;
  /** Whether the queue may have messages. It is false after a fetch that did not fill its slots, until a wakeup. */
  mayHaveMessages = true;

  constructor(queue: string) {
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

  inFlight(): ClaimedDelivery[] {
    return [...this.#workers].flatMap((worker) => [...worker.inFlight]);
  }

  /** Starts a delivery that has no row, as soon as no older message is before it. */
  offer(claimed: ClaimedDelivery): void {
    this.#offers.add(claimed);
    this.startOffers();
  }

  isWaiting(claimed: ClaimedDelivery): boolean {
    return this.#offers.has(claimed);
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
    for (const claimed of this.#offers) {
      if (this.mayHaveMessages || this.#holds > 0 || this.freeSlots === 0) return;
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
    freest?.start(claimed);
    return freest !== undefined;
  }
}
