const DAY_MS = 86_400_000;

/** Returns the first time after a given one, or null if there is none. */
export type TimeAfter = (time: number) => number | null;

const resolvedZones = new Map<string, string>();

/**
 * The clocks of a time zone. An instant is in epoch milliseconds. A wall time is what the clocks show, written as the
 * instant at which clocks in UTC show the same. The class assumes that no zone changes its offset twice within two days.
 */
export class ZoneClock {
  /** The zone that the name stands for. */
  readonly resolved: string;

  /** @throws RangeError for an unknown zone */
  constructor(timeZone: string) {
    this.resolved = resolvedZones.getOrInsertComputed(timeZone, resolveZone);
  }

  wallTimeAt(instant: number): number {
    return instant + this.#offsetAt(instant);
  }

  /** Writes an instant as the zone's clocks show it, such as `Sun 2027-10-31 02:30:00 +02:00`. */
  describe(instant: number): string {
    const wall = new Date(this.wallTimeAt(instant));
    const time = wall.toISOString().slice(0, 19).replace('T', ' ');
    return `${wall.toUTCString().slice(0, 3)} ${time} ${this.#at(instant).offset}`;
  }

  /**
   * Finds the next instant at which the clocks first reach one of some wall times. So a wall time that they show twice
   * counts once, and one that they skip counts as the gap ends.
   */
  nextReaching(wallTimeAfter: TimeAfter, instant: number): number | null {
    const lastChange = this.#findChange(instant - DAY_MS, instant);
    const reached = Math.max(this.wallTimeAt(instant), lastChange ? this.wallTimeAt(lastChange - 1) : -Infinity);
    const wall = wallTimeAfter(reached);
    if (wall === null) return null;
    const change = this.#findChange(wall - DAY_MS, wall + DAY_MS);
    const byFormerOffset = wall - this.#offsetAt(wall - DAY_MS);
    if (change === undefined || byFormerOffset < change) return byFormerOffset;
    return Math.max(change, wall - this.#offsetAt(change));
  }

  /** Finds the next instant at which the clocks show one of some wall times, also if they show it for the second time. */
  nextShowing(wallTimeAfter: TimeAfter, instant: number): number | null {
    for (let after = instant; ;) {
      const offset = this.#offsetAt(after + 1);
      const wall = wallTimeAfter(after + offset);
      if (wall === null) return null;
      const horizon = Math.min(wall - offset, after + DAY_MS);
      const change = this.#findChange(after + 1, horizon);
      if (change === undefined && horizon === wall - offset) return horizon;
      after = change === undefined ? Math.max(horizon, wall - DAY_MS) : change - 1;
    }
  }

  /** Finds the first instant with another offset than `from` has, up to `to`. */
  #findChange(from: number, to: number): number | undefined {
    const change = this.#at(from).getTimeZoneTransition('next')?.epochMilliseconds;
    return change !== undefined && change <= to ? change : undefined;
  }

  #offsetAt(instant: number): number {
    return this.#at(instant).offsetNanoseconds / 1_000_000;
  }

  #at(instant: number): Temporal.ZonedDateTime {
    return Temporal.Instant.fromEpochMilliseconds(Math.trunc(instant)).toZonedDateTimeISO(this.resolved);
  }
}

/** `Intl` resolves abbreviations such as `PST`, which Temporal does not know. @throws RangeError for an unknown zone */
function resolveZone(name: string): string {
  const { timeZone } = new Intl.DateTimeFormat('en-US', { timeZone: name }).resolvedOptions();
  return new Temporal.ZonedDateTime(0n, timeZone).timeZoneId;
}
