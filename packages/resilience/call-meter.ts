/** The mean latency and the throughput of the calls in one time window. */
export interface CallWindow {
  meanMs: number;
  perMs: number;
  /** How many calls found no free slot at once. Latency and throughput reflect the limit only if this is `most`. */
  refused: 'none' | 'some' | 'most';
}

/** A window ends once this many calls have ended. After `LONG_MS`, as with a slow service, `FEW_CALLS` are enough. */
const ENOUGH_CALLS = 50;
const MIN_MS = 20;
const LONG_MS = 500;
const FEW_CALLS = 20;

/**
 * Measures throughput and latency by Little's law: the mean latency is the total time that calls spent in flight,
 * divided by their number. An average over the calls that ended would miss those that take long.
 */
export class CallMeter {
  #since: number;
  #countedUntil: number;
  #totalMs = 0;
  #ended = 0;
  #admitted = 0;
  #refused = 0;

  constructor(now: number) {
    this.#since = this.#countedUntil = now;
  }

  /** Records whether a call found a free slot at once. */
  arrive(placed: boolean): void {
    if (placed) this.#admitted += 1;
    else this.#refused += 1;
  }

  /** Adds the time that `underWay` calls have spent in flight since the last update. */
  pass(now: number, underWay: number): void {
    if (now <= this.#countedUntil) return;
    this.#totalMs += underWay * (now - this.#countedUntil);
    this.#countedUntil = now;
  }

  /**
   * Records the end of a call.
   * @returns the window's measurements, if this call completes one
   */
  end(now: number, times = 1): CallWindow | undefined {
    if (now < this.#since) return undefined;
    this.#ended += 1;
    const spanMs = now - this.#since;
    const meanMs = this.#totalMs / this.#ended;
    const enough = spanMs > LONG_MS ? FEW_CALLS : times * ENOUGH_CALLS;
    if (this.#ended < enough || spanMs < Math.max(MIN_MS, meanMs)) return undefined;
    const refused = this.#refused === 0 ? 'none' : this.#refused > this.#admitted ? 'most' : 'some';
    return { meanMs, perMs: this.#ended / spanMs, refused };
  }

  /** Begins the next window. If `at` is in the future, everything before it is ignored. */
  restart(at: number): void {
    this.#since = this.#countedUntil = at;
    this.#totalMs = this.#ended = this.#admitted = this.#refused = 0;
  }
}
