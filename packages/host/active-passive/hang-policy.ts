/** How long a standby process has heard nothing from the process that holds the port. */
export interface Silence {
  /** The name of the port's holder; undefined while no process has claimed it. */
  holder: string | undefined;
  ms: number;
}

/** One observation of the holder by a standby process. */
export interface Check {
  holder: string | undefined;
  answered: boolean;
  /** The time since the last observation, on the standby's clock. */
  passedMs: number;
  /** How much of that time the holder was runnable but got no CPU. */
  starvedMs: number;
}

export interface HangPolicy {
  pollEveryMs: number;
  /** A holder that has been silent for this long counts as hung. */
  hungAfterMs: number;
}

export const defaultHangPolicy: HangPolicy = { pollEveryMs: 50, hungAfterMs: 500 };

export const nothingHeard: Silence = { holder: undefined, ms: 0 };

/**
 * Updates how long the port's holder has been silent. A busy machine is no reason to take over, so the time in which
 * the holder waited for a CPU does not count. Nor does the time in which the standby itself stalled, and may have left
 * answers unread.
 */
export function listenOn(
  silence: Silence,
  { holder, answered, passedMs, starvedMs }: Check,
  { pollEveryMs }: HangPolicy,
): Silence {
  if (answered || holder === undefined || holder !== silence.holder) return { holder, ms: 0 };
  const counted = Math.min(passedMs, 2 * pollEveryMs) - starvedMs;
  return { holder, ms: silence.ms + Math.max(0, counted) };
}

/** Whether the holder must be ended so that another can serve. */
export function isHung({ holder, ms }: Silence, { hungAfterMs }: HangPolicy): boolean {
  return holder !== undefined && ms >= hungAfterMs;
}
