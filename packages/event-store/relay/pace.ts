export interface PaceSettings {
  /** Least time between two passes under load, unless more than a page waits: rows that come in between are published together. */
  paceMs: number;
  /** The limit to which the time between passes may grow while passes are slow. */
  maxPaceMs: number;
}

/** The interval between passes over the outbox is at most this many times as long as a pass takes. */
const PASSES_PER_BEAT = 4;
/** The interval between passes stops growing once a pass collects this many rows, since larger passes save little. */
const ENOUGH_ROWS = 48;
/** A lane is under load when at least so many rows come during one pass. */
const LOADED_ROWS = 1;
/** The smoothing factor of the moving averages over passes. */
const NEWEST_WEIGHT = 0.15;

/**
 * Decides when the relay's next pass over a lane of the outbox begins. A pass costs database, broker and consumers
 * about the same for one row as for twenty. When those are short of CPU, passes take longer, and the relay makes fewer
 * and larger ones. A lane without load does not wait, since no other row would come to share the pass.
 */
export class Pace {
  readonly #settings: PaceSettings;
  #beganAt = -Infinity;
  /** Moving averages of a pass's duration, its rows, and the time since the previous pass began. */
  readonly #average = { tookMs: 0, rows: 0, intervalMs: 0 };

  constructor(settings: PaceSettings) {
    this.#settings = settings;
  }

  /**
   * Updates the averages. Times are capped at `maxPaceMs`, so that an outage or an idle period does not distort them.
   */
  recordPass({ beganAt, endedAt, rows }: { beganAt: number; endedAt: number; rows: number }): void {
    const { maxPaceMs } = this.#settings;
    const average = this.#average;
    average.tookMs += NEWEST_WEIGHT * (Math.min(endedAt - beganAt, maxPaceMs) - average.tookMs);
    average.intervalMs += NEWEST_WEIGHT * (Math.min(beganAt - this.#beganAt, maxPaceMs) - average.intervalMs);
    average.rows += NEWEST_WEIGHT * (rows - average.rows);
    this.#beganAt = beganAt;
  }

  /**
   * Returns the milliseconds until the next pass may begin. Intervals are `paceMs` times a power of two, so that the
   * passes of a process's lanes coincide: messages published together are handled together, and share a commit.
   */
  delayAt(now: number): number {
    const { tookMs, rows, intervalMs } = this.#average;
    if (rows * tookMs < LOADED_ROWS * intervalMs) return 0;
    const beatMs = this.#beatMs();
    return now >= this.#beganAt + beatMs ? 0 : beatMs - (now % beatMs);
  }

  #beatMs(): number {
    const { paceMs, maxPaceMs } = this.#settings;
    const { tookMs, rows, intervalMs } = this.#average;
    const longest = Math.min(maxPaceMs, PASSES_PER_BEAT * tookMs, (ENOUGH_ROWS * intervalMs) / Math.max(1, rows));
    let beatMs = paceMs;
    while (beatMs > 0 && 2 * beatMs <= longest) beatMs *= 2;
    return beatMs;
  }
}
