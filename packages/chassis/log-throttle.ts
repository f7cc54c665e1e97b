import type { Clock } from './clock.ts';

/** Callers may choose the keys, so all are forgotten when there are this many. That costs some early lines. */
const MAX_KEYS = 1_000;

/** Lets something that may happen with every request be logged at most once an interval, for each key. */
export class LogThrottle {
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #intervalMs: number;
  readonly #lastLines = new Map<string, { at: number; skipped: number }>();

  constructor(clock: Pick<Clock, 'elapsed'>, intervalMs: number) {
    this.#clock = clock;
    this.#intervalMs = intervalMs;
  }

  /**
   * Counts one occurrence.
   * @returns the occurrences since the key's last line, this one included, if a line is due; otherwise undefined.
   */
  count(key = ''): number | undefined {
    const [now, last] = [this.#clock.elapsed(), this.#lastLines.get(key)];
    if (last && now - last.at < this.#intervalMs) return void (last.skipped += 1);
    if (!last && this.#lastLines.size >= MAX_KEYS) this.#lastLines.clear();
    this.#lastLines.set(key, { at: now, skipped: 0 });
    return 1 + (last?.skipped ?? 0);
  }
}
