export interface Rate {
  /** Sustained calls per second. */
  perSecond: number;
  /** Calls that may come at once after a pause. */
  burst: number;
}

/** The state of a caller's rate limit after a call, as the `RateLimit` headers report it. */
export type RateLimit = {
  /** Calls that may come at once after a pause. */
  limit: number;
  /** The number of calls that may still follow at once. */
  remaining: number;
  /** The time until `remaining` equals `limit` again, in ms. */
  resetMs: number;
} & ({ status: 'allowed' } | { status: 'limited'; retryAfterMs: number });

/**
 * One caller's token bucket. Buckets form a linked list in the order of their last use, since keeping that order in the
 * Map, by deleting and inserting, would rebuild its hash table again and again.
 */
interface Bucket {
  caller: string;
  tokens: number;
  at: number;
  older: Bucket | undefined;
  newer: Bucket | undefined;
}

/** A token bucket for each caller, in memory. */
export class TokenBuckets {
  readonly #rate: Rate;
  readonly #maxCallers: number;
  readonly #buckets = new Map<string, Bucket>();
  #oldest: Bucket | undefined;
  #newest: Bucket | undefined;

  /**
   * @param maxCallers the most buckets to keep. Beyond it the least recently used is dropped, and its caller starts
   * again with a full bucket.
   */
  constructor(rate: Rate, maxCallers: number) {
    this.#rate = rate;
    this.#maxCallers = maxCallers;
  }

  /**
   * Takes one call from the caller's bucket.
   * @param now milliseconds; a clock that steps back refills nothing
   */
  take(caller: string, now: number): RateLimit {
    const { perSecond, burst } = this.#rate;
    const bucket = this.#use(caller, now);
    const filled = Math.min(burst, bucket.tokens + (Math.max(0, now - bucket.at) * perSecond) / 1000);
    const allowed = filled >= 1;
    const left = allowed ? filled - 1 : filled;
    bucket.tokens = left;
    bucket.at = now;
    const remaining = Math.floor(left);
    const resetMs = Math.ceil(((burst - left) * 1000) / perSecond);
    if (allowed) return { status: 'allowed', limit: burst, remaining, resetMs };
    const retryAfterMs = Math.ceil(((1 - left) * 1000) / perSecond);
    return { status: 'limited', limit: burst, remaining, resetMs, retryAfterMs };
  }

  /** Finds or makes the caller's bucket, and makes it the most recently used one. */
  #use(caller: string, now: number): Bucket {
    const known = this.#buckets.get(caller);
    if (known) this.#unlink(known);
    const bucket = known ?? { caller, tokens: this.#rate.burst, at: now, older: undefined, newer: undefined };
    bucket.older = this.#newest;
    bucket.newer = undefined;
    if (this.#newest) this.#newest.newer = bucket;
    else this.#oldest = bucket;
    this.#newest = bucket;
    if (!known) this.#buckets.set(caller, bucket);
    if (this.#oldest && this.#buckets.size > this.#maxCallers) {
      this.#buckets.delete(this.#oldest.caller);
      this.#unlink(this.#oldest);
    }
    return bucket;
  }

  #unlink({ older, newer }: Bucket): void {
    if (older) older.newer = newer;
    else this.#oldest = newer;
    if (newer) newer.older = older;
    else this.#newest = older;
  }
}
