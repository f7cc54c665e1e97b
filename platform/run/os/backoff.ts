import { backoffMs } from '@tradewind/chassis/backoff.ts';

const FIRST_MS = 250;
const LONGEST_MS = 10_000;
/** A process that ran for this long counts as having started well, which resets its restart backoff. */
const HEALTHY_MS = 30_000;

/**
 * Returns the delay before a crashed process is restarted.
 * @param deaths the number of consecutive crashes, this one included.
 */
export function restartDelayMs(deaths: number): number {
  return backoffMs(deaths - 1, FIRST_MS, LONGEST_MS);
}

/** Counts one more consecutive crash. The count starts again at 1 if the process had run for `HEALTHY_MS`. */
export function deathsInARow(before: number, livedMs: number): number {
  return livedMs >= HEALTHY_MS ? 1 : before + 1;
}
