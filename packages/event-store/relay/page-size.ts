/** A publish that takes this many lease durations is about to time out, or to lose the lease. */
const TOO_LONG_LEASES = 4;
const MIN_ROWS = 16;

/**
 * Decides how many rows the relay publishes at once. A page is deleted whole or not at all, so one that a slow broker
 * cannot take in time would be sent again for ever.
 */
export class PageSize {
  readonly #maxRows: number;
  readonly #tooLongMs: number;
  #rows: number;

  constructor({ batch, ttlMs }: { batch: number; ttlMs: number }) {
    this.#rows = this.#maxRows = batch;
    this.#tooLongMs = TOO_LONG_LEASES * ttlMs;
  }

  get rows(): number {
    return this.#rows;
  }

  /** Halves a page that took too long, and doubles the size again once twice as many rows would be in time. */
  recordPublish({ rows, tookMs, isTaken }: { rows: number; tookMs: number; isTaken: boolean }): void {
    if (tookMs >= this.#tooLongMs && rows > MIN_ROWS) this.#rows = Math.max(MIN_ROWS, Math.floor(rows / 2));
    else if (isTaken && 2 * tookMs < this.#tooLongMs)
      this.#rows = Math.min(this.#maxRows, Math.max(this.#rows, 2 * rows));
  }
}
