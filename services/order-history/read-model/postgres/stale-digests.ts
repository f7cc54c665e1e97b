import type { AuditChunk } from '../../domain/changes.ts';
import type { Advance, Position } from '../projection.ts';

/**
 * Tracks the orders whose digests are outdated because the candidate has folded more of their events. At first, only
 * events beyond the offsets at which the live generation's digests were computed count. Once the candidate has digests
 * too, all events count.
 */
export class StaleDigests {
  readonly #beyond = new Map<string, number>();
  #orders = new Set<string>();
  #all = false;

  /**
   * Starts tracking, before the first digests are computed.
   * @param live the live generation's log offsets; its digests cover at least these
   */
  begin(live: Position[]): void {
    this.#orders = new Set();
    this.#all = false;
    this.#beyond.clear();
    for (const { topic, partition, next } of live) this.#beyond.set(`${topic}/${partition}`, next);
  }

  /**
   * Tracks all folded orders from now on, because the candidate has digests too.
   * @returns whether all were tracked already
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
