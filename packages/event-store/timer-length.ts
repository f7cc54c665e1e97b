import type { Timer } from './port.ts';

/** Counts the characters that `dueTimers` compares with its `maxLength`. */
export function lengthOfTimers(timers: Timer[]): number {
  return timers.reduce((sum, { data }) => sum + JSON.stringify(data ?? null).length, 0);
}
