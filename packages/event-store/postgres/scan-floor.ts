import type { Clock } from '@tradewind/chassis/clock.ts';

/** A scan finds a row whose transaction commits at most this long after an earlier scan has passed its value. */
const TRAIL_MS = 2_000;
/** The pause after a full scan is this many times its duration, up to a limit. So cheap scans are all full ones. */
const FULL_SCAN = { pausesPerScan: 200, longestPauseMs: 30_000 };
/** The quickest of so many full scans counts, since a busy machine slows some down. */
const TIMED_SCANS = 3;
const LOWEST = Number.MIN_SAFE_INTEGER;

export interface FloorScan {
  /** The value after which the scan begins. */
  from: number;
  /** @param first the lowest value that the scan has found, or else the one up to which it has looked */
  end(first: number): void;
}

/**
 * The value of an index below which a table has only deleted rows. PostgreSQL keeps those for as long as an old snapshot is open,
 * and a scan from the start passes them all. A row that appears below the floor is found by the next full scan.
 */
export class ScanFloor {
  readonly #clock: Pick<Clock, 'elapsed'>;
  #marks: { value: number; at: number }[] = [];
  #durations = Array.from({ length: TIMED_SCANS }, () => 0);
  #fullScanAt = -Infinity;

  constructor(clock: Pick<Clock, 'elapsed'>) {
    this.#clock = clock;
  }

  /** A scan that is never ended has no effect. */
  begin(): FloorScan {
    const beganAt = this.#clock.elapsed();
    const isFull = beganAt >= this.#fullScanAt;
    return {
      from: isFull ? LOWEST : this.#marks.reduce((lowest, { value }) => Math.min(lowest, value), Infinity),
      end: (first) => {
        this.#marks = this.#marks.filter(({ at }) => at > beganAt - TRAIL_MS);
        this.lowerTo(first);
        if (isFull) this.#planFullScan(beganAt);
      },
    };
  }

  /** Lets the next scans find a row with this value. */
  lowerTo(value: number): void {
    this.#marks.push({ value: Math.max(Math.floor(value) - 1, LOWEST), at: this.#clock.elapsed() });
  }

  #planFullScan(beganAt: number): void {
    const now = this.#clock.elapsed();
    this.#durations = [now - beganAt, ...this.#durations].slice(0, TIMED_SCANS);
    const pauseMs = FULL_SCAN.pausesPerScan * Math.min(...this.#durations);
    this.#fullScanAt = now + Math.min(pauseMs, FULL_SCAN.longestPauseMs);
  }
}
