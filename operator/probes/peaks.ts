/** A stall or a slow answer counts as evidence about the pod's node for this long. */
export const RECENT_MS = 60_000;

/** A duration, and when it ended by `Clock.elapsed`. In a list of peaks, each is longer than those that follow it. */
export interface Peak {
  endedAt: number;
  ms: number;
}

/** Adds a duration to a list, and drops the peaks that can no longer be the highest recent one. */
export function addPeak(peaks: readonly Peak[], next: Peak): Peak[] {
  return [...peaks.filter(({ endedAt, ms }) => ms > next.ms && next.endedAt - endedAt < RECENT_MS), next];
}

/** Returns the longest recent duration; 0 if there is none. */
export function highestPeakMs(peaks: readonly Peak[], now: number): number {
  return peaks.find(({ endedAt }) => now - endedAt < RECENT_MS)?.ms ?? 0;
}
