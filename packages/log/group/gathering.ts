/** Records have paused when none has come for this share of the interval. */
const PAUSE_SHARE = 1 / 5;
/**
 * This many records in all batches together count as load. A pause is then only the time between two passes of a relay.
 */
const LOADED_RECORDS = 20;

/**
 * Decides when a member's next batches begin. While records keep coming, batches begin once in an interval, and are larger
 * for it. The first record after a quiet time does not wait, and the last of a short series waits only until the pause
 * is noticed.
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

  /** Notes that batches have begun. After a full one the next need not wait, since it cannot be larger. */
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
