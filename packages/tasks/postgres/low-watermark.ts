/** Ordinary scans find a message whose transaction commits at most this long after the message got its id. */
const LATE_COMMIT_MS = 250;
/** The interval of full scans, which find a message that was committed even later. */
const FULL_SCAN_INTERVAL_MS = 1_000;
/** Full scans are spaced so that they take at most a twentieth of the time. */
const FULL_SCAN_SPACING = 20;

/**
 * The id up to which a queue has nothing left to fetch. Scans begin there, and so skip deleted rows, which stay in the
 * table until a vacuum, or for as long as a transaction anywhere in the database keeps them. Requeued messages are not
 * missed, since they are in another table, `tasks.waiting`.
 */
export class LowWatermark {
  #passed = 0;
  #lately = 0;
  #floor = 0;
  #movedAt = 0;
  /** When the full scan that is running began. */
  #began: number | undefined;
  #nextAt = 0;

  /**
   * Returns the id after which to scan.
   * @param now milliseconds
   */
  scanFrom(now: number): number {
    if (now - this.#movedAt >= LATE_COMMIT_MS) {
      this.#floor = this.#lately;
      this.#lately = this.#passed;
      this.#movedAt = now;
    }
    if (this.#began === undefined && now < this.#nextAt) return this.#floor;
    this.#began ??= now;
    return 0;
  }

  /** Makes the next scans begin before a message that is ready again. */
  lowerTo(id: number): void {
    this.#floor = Math.min(this.#floor, id - 1);
    this.#lately = Math.min(this.#lately, id - 1);
    this.#passed = Math.min(this.#passed, id - 1);
  }

  /**
   * Records the end of a scan.
   * @param last the highest id that it fetched; everything below has been fetched too.
   */
  scanned(now: number, last: number): void {
    this.#passed = Math.max(this.#passed, last);
    if (this.#began === undefined) return;
    this.#nextAt = now + Math.max(FULL_SCAN_INTERVAL_MS, FULL_SCAN_SPACING * (now - this.#began));
    this.#began = undefined;
  }
}
