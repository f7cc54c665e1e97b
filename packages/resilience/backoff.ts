import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { Random } from '@tradewind/chassis/random.ts';

export interface Backoff {
  /** The longest pause after the first failure, in ms. */
  firstMs: number;
  /** The cap on the pause, which doubles with each further failure. */
  maxMs: number;
  /** The share of the pause that is random: 1 is full jitter, which spreads callers best, and 0 is none. Default 1. */
  jitter?: number;
}

/**
 * Returns how long to wait before the next attempt, in ms.
 * @param failures the number of consecutive failures, at least 1
 */
export function pauseAfter(failures: number, { firstMs, maxMs, jitter = 1 }: Backoff, random: Random): number {
  const longest = backoffMs(failures - 1, firstMs, maxMs);
  return jitter === 0 ? longest : longest * (1 - jitter * random.next());
}
