import type { AuditChunk } from '../../domain/changes.ts';
import type { Advance, Position } from '../projection.ts';

/**
 * Orders whose digests are outdated because the candidate has folded more of their events: at first only events beyond
 * the positions at which the live generation got its digests, and all events once the candidate has digests too.
 */
export class StaleDigests {
  readonly #beyond = new Map<string, number>();
  #orders = new Set<string>();
  #all = false;

  /**
   * Starts tracking, before the first digests are made. The live generation has these positions or later ones by then.
   */
  begin(live: Position[]): void {
    this.#orders = new Set();
    this.#all = false;
    this.#beyond.clear();
    for (const { topic, partition, next } of live) this.#beyond.set(`${topic}/${partition}`, next);
  }

  /**
   * Tracks all folded orders from now on, because the candidate has digests too.
   * @returns whether it did so before
   */
  trackAll(): boolean {
    const before = this.#all;
    this.#all = true;
    return before;
  }

  markStale(trails: AuditChunk[], { topic, partition, next }: Advance): void {
    if (!this.#all && next <= (this.#beyond.get(`${topic}/${partition}`) ?? 0)) return;
    for (const { orderId } of trails) this.#orders.add(orderId);
  }

  /** Returns the orders whose digests became outdated since the last call. */
  take(): string[] {
    const orders = [...this.#orders];
    this.#orders = new Set();
    return orders;
  }
}
