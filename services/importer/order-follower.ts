import { setTimeout as sleep } from 'node:timers/promises';
import type { OperatorApi } from '@tradewind/cli/index.ts';
import { fetchPlacedOrder, type PlacedOrder } from './placed-order.ts';

const [SHORTEST_PAUSE_MS, LONGEST_PAUSE_MS] = [20, 2_000];

/** Polls orders until they have settled, with little more than one read for each. */
export class OrderFollower {
  readonly #api: OperatorApi;
  readonly #stop: AbortSignal;
  readonly #awaitsSaga: boolean;
  /**
   * The pause before an order is first polled. It adapts to the 80th percentile of the time that orders take to settle.
   */
  #usualMs = SHORTEST_PAUSE_MS;
  #patienceMs = Infinity;
  #lastNewsAt = 0;

  /**
   * @param awaitsSaga whether an order counts as settled only when its saga has ended, which is when its credit is free
   * again
   */
  constructor(api: OperatorApi, stop: AbortSignal, awaitsSaga: boolean) {
    this.#awaitsSaga = awaitsSaga;
    this.#api = api;
    this.#stop = stop;
  }

  /** Sets a timeout: from now on, polling stops once no order has settled for `ms`. */
  limitPatience(ms: number): void {
    this.#patienceMs = ms;
    this.#lastNewsAt = Date.now();
  }

  /**
   * Polls one order until it has settled.
   * @param isNew whether the order was placed just now, so that a read at once would be too early
   * @returns the order as it was read last; undefined if it was never seen.
   */
  async follow(orderId: string, isNew: boolean): Promise<PlacedOrder | undefined> {
    let order: PlacedOrder | undefined;
    let pause = isNew ? this.#usualMs : 0;
    for (let reads = 0; !this.#stop.aborted; reads += 1) {
      await sleep(Math.min(pause, this.#patienceMs), undefined, { signal: this.#stop }).catch(() => undefined);
      order = await fetchPlacedOrder(this.#api, orderId);
      const hasSettled = this.#hasSettled(order);
      if (isNew && reads === 0) this.#usualMs = bound(this.#usualMs * (hasSettled ? 0.99 : 1.04));
      if (hasSettled) this.#lastNewsAt = Date.now();
      if (hasSettled || Date.now() - this.#lastNewsAt >= this.#patienceMs) break;
      pause = bound(reads === 0 ? this.#usualMs / 2 : pause * 1.5);
    }
    return order;
  }

  #hasSettled(order: PlacedOrder | undefined): boolean {
    if (!order) return false;
    return this.#awaitsSaga ? order.saga === 'ended' : order.status !== 'placed';
  }
}

function bound(ms: number): number {
  return Math.min(Math.max(ms, SHORTEST_PAUSE_MS), LONGEST_PAUSE_MS);
}
