/** Traffic counts as paused when no record has arrived for this share of the interval between batches. */
const PAUSE_SHARE = 1 / 5;
/**
 * If the last batches had this many records in all, the member is under load, and ignores pauses in the traffic: they
 * are then only the gaps between the publisher's batches.
 */
const LOADED_RECORDS = 20;

/**
 * Decides when a group member's next batches begin. Under steady traffic they begin once per interval, which makes them
 * larger. The first record after a quiet time does not wait, and the last of a short burst waits only until the pause
 * in the traffic is noticed.
 */
export class Gathering {
  readonly #intervalMs: number;
  #arrivedAt = -Infinity;
  #handedAt = -Infinity;
  #isLoaded = false;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  /** Notes that a partition has new records. */
  recordArrival(now: number): void {
    this.#arrivedAt = now;
  }

  /** Notes that batches have begun. After a batch of the maximum size the next is not delayed, since it cannot grow. */
  recordBatches(now: number, { records, full }: { records: number; full: boolean }): void {
    this.#isLoaded = records >= LOADED_RECORDS;
    this.#handedAt = full ? -Infinity : now;
  }

  /** Milliseconds until the next batches may begin. */
  delayAt(now: number): number {
    const pausedAt = this.#isLoaded ? Infinity : this.#arrivedAt + Math.ceil(PAUSE_SHARE * this.#intervalMs);
    return Math.max(0, Math.min(this.#handedAt + this.#intervalMs, pausedAt) - now);
  }
}
