const DAY_MS = 86_400_000;

/**
 * Finds the moments at which the clocks of a time zone show a time, which is given as if it were UTC. A time that a change
 * of the clocks skips has no moment, and a time that it repeats has two.
 */
export type Zone = (shown: number) => number[];

/** @throws RangeError unless the name is that of a time zone, such as `Europe/Berlin` */
export function openZone(timeZone: string): Zone {
  const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  const offsetAt = (at: number) => {
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /GMT([+-])(\d+):(\d+)(?::(\d+))?/.exec(format.format(at)) ?? [];
    return (Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds)) * (sign === '-' ? -1_000 : 1_000);
  };
  return (shown) =>
    [...new Set([offsetAt(shown - DAY_MS), offsetAt(shown + DAY_MS)])]
      .filter((offset) => offsetAt(shown - offset) === offset)
      .map((offset) => shown - offset);
}
