/** A silence may be just another stall until it has lasted this many times the longest recent one. */
const SLOWNESS_FACTOR = 5;
/** The longest stall counts half after this time. */
const HALF_LIFE_MS = 20_000;

/**
 * Remembers how long a replica has lately left a probe unanswered before it gave a sign of life. A pod that is short of
 * CPU stalls again and again, and each time looks like one that hangs. Times are on `Clock.elapsed`.
 */
export class Stalls {
  /** When the first probe since the last sign of life was sent. */
  #since: number | undefined;
  #longest = { ms: 0, at: 0 };

  probeSent(now: number): void {
    this.#since ??= now;
  }

  heard(now: number): void {
    if (this.#since === undefined) return;
    this.#longest = { ms: Math.max(now - this.#since, this.#longestMs(now)), at: now };
    this.#since = undefined;
  }

  /** Whether the replica is stalling now, and has lately come back from stalls of about this length. */
  isUsual(now: number): boolean {
    return this.#since !== undefined && now - this.#since < SLOWNESS_FACTOR * this.#longestMs(now);
  }

  #longestMs(now: number): number {
    return this.#longest.ms * 0.5 ** ((now - this.#longest.at) / HALF_LIFE_MS);
  }
}
