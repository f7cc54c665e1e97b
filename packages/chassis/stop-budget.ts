/** The end of a stop is kept for recording aborted calls, returning their commands and closing connections. */
const CLOSING_MS = 5_000;

/**
 * Returns how much longer running calls may take in a stop.
 * @param withinMs the time that the whole stop is given
 * @param usedMs how much of it has passed; negative if it has not begun
 */
export function timeForCalls(withinMs: number, usedMs = 0): number {
  return Math.max(0, withinMs - Math.min(CLOSING_MS, withinMs / 2) - Math.max(0, usedMs));
}
