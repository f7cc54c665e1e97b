import type { Settlement } from '../settlement.ts';
import type { ClaimedDelivery } from './consumed-queue.ts';

/** A delivery's outcome that is not in the database yet. `back` requeues a delivery that no handler has started on. */
export interface PendingSettlement {
  claimed: ClaimedDelivery;
  settlement: Settlement | { type: 'back' };
}

/** Settlements on their way into the database, oldest first. */
export class PendingSettlements {
  #pending: PendingSettlement[] = [];
  #given = 0;
  #through = 0;
  #waiters: { until: number; resolve(): void }[] = [];

  get size(): number {
    return this.#pending.length;
  }

  /** Whether a caller is waiting for `flushed`. */
  get hasWaiters(): boolean {
    return this.#waiters.length > 0;
  }

  /** Whether all are of claims that are done. Nobody waits for those, and the next heartbeat writes them at no cost. */
  get areDoneClaims(): boolean {
    return this.#pending.every(({ claimed, settlement }) => claimed.inCommit && settlement.type === 'done');
  }

  add(settled: PendingSettlement): void {
    this.#pending.push(settled);
    this.#given += 1;
  }

  /** Returns the oldest settlements, which stay queued until `drop`. */
  peek(most: number): PendingSettlement[] {
    return this.#pending.slice(0, most);
  }

  /** Returns the deliveries of one session that have a pending settlement. */
  ofSession(session: number): ClaimedDelivery[] {
    return this.#pending.flatMap(({ claimed }) => (claimed.session === session ? [claimed] : []));
  }

  /** Removes the oldest `count` settlements, because they are written, or their deliveries belong to others by now. */
  drop(count: number): void {
    this.#pending.splice(0, count);
    this.#through += count;
    const ready = this.#waiters.filter(({ until }) => until <= this.#through);
    this.#waiters = this.#waiters.filter(({ until }) => until > this.#through);
    for (const { resolve } of ready) resolve();
  }

  /** Resolves when all settlements added so far have been dropped. */
  flushed(): Promise<void> {
    if (this.#pending.length === 0) return Promise.resolve();
    return new Promise((resolve) => this.#waiters.push({ until: this.#given, resolve }));
  }
}

/** Converts settlements into the parameters of the SQL function `tasks.step`. */
export function settlementParameters(
  settled: PendingSettlement[],
): [queues: number[], ids: number[], others: string | null] {
  const done = settled.filter(({ settlement }) => settlement.type === 'done');
  const others = settled
    .filter(({ settlement }) => settlement.type !== 'done')
    .map(({ claimed: { queue, id }, settlement }) => ({ queue: queue.id, id, ...settlement }));
  return [
    done.map(({ claimed }) => claimed.queue.id),
    done.map(({ claimed }) => claimed.id),
    others.length > 0 ? JSON.stringify(others) : null,
  ];
}
