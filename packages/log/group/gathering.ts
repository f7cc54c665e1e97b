import type { Waiters } from '../port.ts';

/** Traffic counts as paused when no record has arrived for this share of the interval between batches. */
const PAUSE_SHARE = 1 / 5;
/**
 * If the last batches had this many records in all, the member is under load, and ignores pauses in the traffic: they
 * are then only the gaps between the publisher's batches.
 */
const LOADED_RECORDS = 20;
/** The batches of a member that rests begin at the multiples of this time, so all members of a process keep step. */
const REST_MS = 250;
/** Traffic is steady once it has lasted for this long without a gap of `REST_MS`. */
const STEADY_AFTER_MS = 1_000;

export interface GatheringOptions {
  /** Under steady traffic, the least time between the starts of two batches, so that each has more records. */
  gatherMs: number;
  /** A member without this never rests. */
  waiters?: Waiters | undefined;
}

/**
 * Decides when a group member's next batches begin. Under steady traffic they begin once per interval, which makes them
 * larger. The first record after a quiet time does not wait, and the last of a short burst waits only until the pause
 * in the traffic is noticed. If traffic lasts and nobody waits for the member's effects, it rests between its batches.
 */
export class Gathering {
  readonly #intervalMs: number;
  readonly #waiters: Waiters | undefined;
  #arrivedAt = -Infinity;
  #trafficSince = Infinity;
  #restsUntil = -Infinity;
  #handedAt = -Infinity;
  #isLoaded = false;

  constructor({ gatherMs, waiters }: GatheringOptions) {
    this.#intervalMs = gatherMs;
    this.#waiters = waiters;
  }

  /** Notes that a partition has new records. */
  recordArrival(now: number): void {
    // A member may learn of no record during its rest, so a gap counts from the rest's end.
    if (now - Math.max(this.#arrivedAt, this.#restsUntil) >= REST_MS) this.#trafficSince = now;
    this.#arrivedAt = now;
  }

  /** Notes that batches have begun. After a batch of the maximum size the next is not delayed, since it cannot grow. */
  recordBatches(now: number, { records, full }: { records: number; full: boolean }): void {
    this.#isLoaded = records >= LOADED_RECORDS;
    this.#handedAt = full ? -Infinity : now;
    const rests = !full && this.#waiters !== undefined && now - this.#trafficSince >= STEADY_AFTER_MS;
    this.#restsUntil = rests ? now - (now % REST_MS) + REST_MS : -Infinity;
  }

  /** Milliseconds until the member's rest ends. It has ended as soon as somebody waits. */
  restAt(now: number): number {
    return now >= this.#restsUntil || this.#waiters?.exist() ? 0 : this.#restsUntil - now;
  }

  /** Milliseconds until the next batches may begin. */
  delayAt(now: number): number {
    const pausedAt = this.#isLoaded ? Infinity : this.#arrivedAt + Math.ceil(PAUSE_SHARE * this.#intervalMs);
    return Math.max(this.restAt(now), Math.min(this.#handedAt + this.#intervalMs, pausedAt) - now);
  }
}
