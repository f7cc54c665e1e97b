import type { Changes } from '../domain/changes.ts';

/** A read that waits for an order to reach a version. */
export interface VersionWait {
  signal: AbortSignal;
  cancel(): void;
}

interface VersionWaiter {
  version: number;
  arrived: AbortController;
}

/** Wakes reads that wait for an order as soon as this process has folded it. */
export class VersionWaiters {
  readonly #waiting = new Map<string, Set<VersionWaiter>>();

  /** Registers a waiting read. Its signal aborts as soon as the order has the version. */
  add(orderId: string, version: number): VersionWait {
    const waiting = { version, arrived: new AbortController() };
    const all = this.#waiting.get(orderId) ?? new Set();
    this.#waiting.set(orderId, all.add(waiting));
    return {
      signal: waiting.arrived.signal,
      cancel: () => {
        all.delete(waiting);
        if (all.size === 0 && this.#waiting.get(orderId) === all) this.#waiting.delete(orderId);
      },
    };
  }

  notify({ orders }: Pick<Changes, 'orders'>): void {
    if (this.#waiting.size === 0) return;
    for (const { orderId, order } of orders)
      for (const { version, arrived } of this.#waiting.get(orderId) ?? [])
        if (order && order.version >= version) arrived.abort();
  }
}
