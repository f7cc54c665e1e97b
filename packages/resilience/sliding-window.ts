export interface Tally {
  calls: number;
  failures: number;
  slow: number;
}

const SLICES = 10;

/** Counts the calls of the last `ms` milliseconds. The window advances in steps of a tenth of its length. */
export class SlidingWindow {
  readonly #sliceMs: number;
  /** The counts of each time slice, with the latest last. */
  #slices: (Tally & { until: number })[] = [];
  #latest = { ...nothing, until: -Infinity };

  constructor(ms: number) {
    this.#sliceMs = ms / SLICES;
  }

  add(now: number, failed: boolean, slow: boolean): void {
    if (now >= this.#latest.until) this.#begin(now);
    this.#latest.calls += 1;
    if (failed) this.#latest.failures += 1;
    if (slow) this.#latest.slow += 1;
  }

  tallyAt(now: number): Tally {
    const oldest = now - (SLICES - 1) * this.#sliceMs;
    const sum = { ...nothing };
    for (const { until, calls, failures, slow } of this.#slices) {
      if (until <= oldest) continue;
      sum.calls += calls;
      sum.failures += failures;
      sum.slow += slow;
    }
    return sum;
  }

  clear(): void {
    this.#slices = [];
    this.#latest = { ...nothing, until: -Infinity };
  }

  #begin(now: number): void {
    this.#latest = { ...nothing, until: now + this.#sliceMs };
    this.#slices.push(this.#latest);
    if (this.#slices.length > SLICES) this.#slices.shift();
  }
}

const nothing: Tally = { calls: 0, failures: 0, slow: 0 };
