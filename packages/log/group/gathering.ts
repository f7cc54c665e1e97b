/** Traffic counts as paused when no record has arrived for this share of the interval between batches. */
const PAUSE_SHARE = 1 / 5;
/**
 * If the last batches had this many records in all, the member is under load, and ignores pauses in the traffic: they
 * are then only the gaps between the publisher's batches.
 */
const LOADED_RECORDS = 20;

/**
 * Decides when a group member's next batches begin. Under steady traffic they begin once per interval, which makes them
 * larger. The last record of a short burst waits only until the pause in the traffic is noticed. The first record after a
 * quiet time waits only if the previous such record was soon followed by another, as the commits of a quick saga are.
 */
export class Gathering {
  readonly #intervalMs: number;
  readonly #pauseMs: number;
  #burst = { at: -Infinity, waitMs: 0, isFollowed: false };
  #arrivedAt = -Infinity;
  #handedAt = -Infinity;
  #isLoaded = false;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
    this.#pauseMs = Math.ceil(PAUSE_SHARE * intervalMs);
  }

  /** Notes that a partition has new records. */
  recordArrival(now: number): void {
    const { at, isFollowed } = this.#burst;
    if (now - this.#arrivedAt > this.#intervalMs)
      this.#burst = { at: now, waitMs: isFollowed ? this.#pauseMs : 0, isFollowed: false };
    // Arrivals within a millisecond are of one commit.
    else this.#burst.isFollowed ||= now - at > 1 && now - at <= this.#pauseMs;
    this.#arrivedAt = now;
  }

  /** Notes that batches have begun. After a batch of the maximum size the next is not delayed, since it cannot grow. */
  recordBatches(now: number, { records, full }: { records: number; full: boolean }): void {
    this.#isLoaded = records >= LOADED_RECORDS;
    this.#handedAt = full ? -Infinity : now;
  }

  /** Milliseconds until the next batches may begin. */
  delayAt(now: number): number {
    const pausedAt = this.#isLoaded ? Infinity : this.#arrivedAt + this.#pauseMs;
    const dueAt = Math.min(this.#handedAt + this.#intervalMs, pausedAt);
    return Math.max(now, dueAt, this.#burst.at + this.#burst.waitMs) - now;
  }
}
