/** A replica can count as hung only with at least this many requests waiting. Fewer may just be slow ones. */
export const FEW_WAITING = 3;
const SILENT_MS = 200;
/** A replica counts as silent after this many times its usual latency. */
const FAR_LONGER = 5;
/** The most that `LivelyTime` advances between two answers, however much real time has passed. */
const BEAT_MS = 25;

/**
 * A clock that advances only while some replica answers. When this process stalls, or all replicas wait for the same
 * database, no replica looks silent for longer than the others.
 */
export class LivelyTime {
  #ms = 0;
  #last = -Infinity;

  get ms(): number {
    return this.#ms;
  }

  /** Advances the clock, because some replica gave a sign of life. */
  beat(now: number): void {
    this.#ms += Math.min(now - this.#last, BEAT_MS);
    this.#last = now;
  }
}

/**
 * Whether a replica seems to hang: several requests wait, and it has answered none for too long.
 * @param silentMs the time since its last answer, on the `LivelyTime` clock.
 */
export function seemsHung(
  silentMs: number,
  { inFlight, usualMs = 0 }: { inFlight: number; usualMs: number | undefined },
): boolean {
  return inFlight >= FEW_WAITING && silentMs >= Math.max(SILENT_MS, FAR_LONGER * usualMs);
}
