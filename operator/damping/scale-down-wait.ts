/** What the operator has learnt from the last scale-down of a Deployment. Times are milliseconds on a monotonic clock. */
export interface ScaleDownWait {
  /** The wait before the next scale-down, if an undone scale-down has made it longer. */
  longerMs: number | undefined;
  /** When the Deployment was scaled down, while a scale-up would still count as undoing that. */
  shrunkAt: number | undefined;
}

export const USUAL_WAIT: ScaleDownWait = { longerMs: undefined, shrunkAt: undefined };

/** A scale-up within this time, or within twice the usual wait if that is longer, undoes the scale-down before it. */
const SOON_MS = 120_000;

interface Change {
  from: number;
  to: number;
  /** The wait that was in force. */
  waitMs: number;
  usualMs: number;
  longestWaitMs: number;
}

/**
 * Updates the wait before a scale-down. After an undone scale-down, the wait becomes twice the lull that misled the
 * operator, so that the next such lull changes nothing. A scale-down that lasts restores the usual wait.
 */
export function learnWait(
  known: ScaleDownWait,
  { from, to, waitMs, usualMs, longestWaitMs }: Change,
  now: number,
): ScaleDownWait {
  if (to < from) return { ...known, shrunkAt: now };
  if (known.shrunkAt === undefined) return known;
  const shrunkForMs = now - known.shrunkAt;
  if (shrunkForMs > Math.max(SOON_MS, 2 * usualMs)) return USUAL_WAIT;
  if (to === from) return known;
  return { longerMs: Math.min(2 * (waitMs + shrunkForMs), longestWaitMs), shrunkAt: undefined };
}
