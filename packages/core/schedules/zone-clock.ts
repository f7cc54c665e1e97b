const DAY_MS = 86_400_000;

/** Returns the first time after a given one, or null if there is none. */
export type TimeAfter = (time: number) => number | null;

const formats = new Map<string, Intl.DateTimeFormat>();

/**
 * The clocks of a time zone. An instant is in epoch milliseconds. A wall time is what the clocks show, written as the
 * instant at which clocks in UTC show the same. The class assumes that no zone changes its offset twice within two days.
 */
export class ZoneClock {
  readonly #format: Intl.DateTimeFormat;

  /** @throws RangeError for an unknown zone */
  constructor(timeZone: string) {
    this.#format = formats.get(timeZone) ?? new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
    formats.set(timeZone, this.#format);
  }

  /** The zone that the name stands for. */
  get resolved(): string {
    return this.#format.resolvedOptions().timeZone;
  }

  wallTimeAt(instant: number): number {
    return instant + this.#offsetAt(instant);
  }

  /** Writes an instant as the zone's clocks show it, such as `Sun 2027-10-31 02:30:00 +02:00`. */
  describe(instant: number): string {
    const wall = new Date(this.wallTimeAt(instant));
    const time = wall.toISOString().slice(0, 19).replace('T', ' ');
    return `${wall.toUTCString().slice(0, 3)} ${time} ${this.#offsetText(instant)}`;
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
    const offset = this.#offsetAt(from);
    if (this.#offsetAt(to) === offset) return undefined;
    let [before, after] = [from, to];
    while (after - before > 1) {
      const middle = Math.floor((before + after) / 2);
      if (this.#offsetAt(middle) === offset) before = middle;
      else after = middle;
    }
    return after;
  }

  #offsetAt(instant: number): number {
    const text = this.#offsetText(instant);
    const [hours = 0, minutes = 0, seconds = 0] = text.slice(1).split(':').map(Number);
    return (text.startsWith('+') ? 1_000 : -1_000) * (3_600 * hours + 60 * minutes + seconds);
  }

  #offsetText(instant: number): string {
    return this.#format.format(instant).split('GMT')[1] || '+00:00';
  }
}
