import type { Delivery, DeliveryOutcome } from './port.ts';
import { retryAfterError } from './settlement.ts';

/** A delivery that a consumer has received and not yet settled. */
export interface InFlightDelivery {
  /** The delivery's id, which is unique in its broker. */
  id: number;
  /** The session that received the delivery. */
  session: number;
  delivery: Delivery;
  /** The number of retries so far, including those that used up no attempt. */
  retries: number;
}

interface Options<Item extends InFlightDelivery> {
  prefetch: number;
  handle(delivery: Delivery): Promise<DeliveryOutcome>;
  /** Called with each delivery's outcome, when its slot is free again. */
  onOutcome(item: Item, outcome: DeliveryOutcome): void;
}

/** Runs a consumer's handler, on `prefetch` deliveries at a time at most. */
export class DeliveryWorker<Item extends InFlightDelivery = InFlightDelivery> {
  readonly #options: Options<Item>;
  readonly #inFlight = new Set<Item>();
  #stopping: Promise<void> | undefined;
  #idle: () => void = () => undefined;

  constructor(options: Options<Item>) {
    if (!Number.isInteger(options.prefetch) || options.prefetch < 1)
      throw new RangeError(`prefetch is ${options.prefetch}, not a whole number from 1 on`);
    this.#options = options;
  }

  get freeSlots(): number {
    return this.#stopping ? 0 : this.#options.prefetch - this.#inFlight.size;
  }

  get inFlight(): Iterable<Item> {
    return this.#inFlight;
  }

  /** Handles a delivery. There must be a free slot. */
  start(item: Item): void {
    this.#inFlight.add(item);
    void this.#run(item);
  }

  /** Stops accepting deliveries, and resolves when no handler is running. */
  stop(): Promise<void> {
    this.#stopping ??=
      this.#inFlight.size === 0
        ? Promise.resolve()
        : new Promise((resolve) => {
            this.#idle = resolve;
          });
    return this.#stopping;
  }

  async #run(item: Item): Promise<void> {
    let outcome: DeliveryOutcome;
    try {
      outcome = await this.#options.handle(item.delivery);
    } catch (error) {
      outcome = retryAfterError(error);
    }
    this.#inFlight.delete(item);
    this.#options.onOutcome(item, outcome);
    if (this.#inFlight.size === 0) this.#idle();
  }
}
