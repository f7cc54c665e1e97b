/**
 * The id from which the outbox is scanned, so that scans skip deleted rows, which PostgreSQL keeps while any older
 * snapshot is open. The cursor is the highest id that had been seen `trailMs` ago, since a transaction with a lower id
 * may commit later. For transactions that take longer, everything is scanned every `fullScanMs`. An outage does not
 * count towards `trailMs`, since rows that were committed just as it began have not been seen yet.
 */
export class ScanCursor {
  readonly #trailMs: number;
  readonly #fullScanMs: number;
  /** The total time during which the store has been answering. */
  #answeringMs = 0;
  #lastPassAt: number | undefined;
  /** Highest id seen since the last pass ended. */
  #latest = 0;
  #seen: { id: number; at: number }[] = [];
  #position = 0;
  #lastFullScanAt = -Infinity;

  constructor({ trailMs, fullScanMs }: { trailMs: number; fullScanMs: number }) {
    this.#trailMs = trailMs;
    this.#fullScanMs = fullScanMs;
  }

  /** Returns the id after which a scan at `now` begins. */
  positionAt(now: number): number {
    while (this.#seen[0] && this.#seen[0].at <= this.#answeringMs - this.#trailMs)
      this.#position = Math.max(this.#position, this.#seen.shift()?.id ?? 0);
    if (now - this.#lastFullScanAt < this.#fullScanMs) return this.#position;
    this.#lastFullScanAt = now;
    return 0;
  }

  /** Notes that the row `id` was seen, and every row before it that was visible. */
  markSeen(id: number): void {
    this.#latest = Math.max(this.#latest, id);
  }

  /**
   * Records the end of a pass. A long time since the last one counts only in part, since it may have been an outage.
   */
  endPass(now: number): void {
    this.#answeringMs += Math.min(Math.max(0, now - (this.#lastPassAt ?? now)), this.#trailMs / 8);
    this.#lastPassAt = now;
    if (this.#latest > (this.#seen.at(-1)?.id ?? this.#position))
      this.#seen.push({ id: this.#latest, at: this.#answeringMs });
  }

  /** Resets the cursor to the first row, since another relay has been the leader. */
  reset(): void {
    this.#seen = [];
    this.#latest = 0;
    this.#position = 0;
    this.#lastFullScanAt = -Infinity;
  }
}
