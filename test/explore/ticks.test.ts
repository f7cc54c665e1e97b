import { expect, test } from '@jest/globals';
import { PERIODS } from '@tradewind/core/schedules/events.ts';
import { ticksOf, toRule, type TickAfter } from '@tradewind/core/schedules/ticks.ts';
import * as fc from 'fast-check';
import { SEARCH_TIMEOUT_MS, searchRuns } from './runs.ts';

const [MINUTE, DAY] = [60_000, 86_400_000];
const WEEKDAYS = ['SUN', 'MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT'];

/** These zones change their clocks at midnight, by 30 minutes, by two hours, by a whole day, or four times a year. */
const AWKWARD_ZONES = [
  ...['Europe/Berlin', 'America/New_York', 'America/Santiago', 'America/Havana', 'Australia/Lord_Howe'],
  ...['Antarctica/Troll', 'Pacific/Chatham', 'Africa/Casablanca', 'America/Nuuk', 'Asia/Beirut', 'America/St_Johns'],
];
const place = fc.oneof(
  fc.record({ zone: fc.constantFrom(...AWKWARD_ZONES), year: fc.integer({ min: 2005, max: 2040 }) }),
  fc.record({
    zone: fc.constantFrom(...Intl.supportedValuesOf('timeZone')),
    year: fc.integer({ min: 1980, max: 2040 }),
  }),
  fc.constantFrom({ zone: 'Pacific/Apia', year: 2011 }, { zone: 'Pacific/Kwajalein', year: 1993 }),
);

/** Returns a function that reads the clocks of a zone, as a date in UTC. */
function clocksOf(timeZone: string): (instant: number) => Date {
  const format = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'medium' });
  return (instant) => new Date(`${format.format(instant).replace(' ', 'T')}Z`);
}

/** Four days with a change of the zone's clocks in them, or any four days of a year without one. */
const window = fc.tuple(place, fc.nat(364)).map(([{ zone, year }, pick]) => {
  const clocks = clocksOf(zone);
  const days = Array.from({ length: 365 }, (_, day) => Date.UTC(year, 0, day + 1));
  const changes = days.filter((day) => clocks(day + DAY).getTime() - clocks(day).getTime() !== DAY);
  const day = changes[pick % changes.length] ?? days[pick] ?? 0;
  return { zone, from: day - 2 * DAY, to: day + 2 * DAY };
});
type Window = typeof window extends fc.Arbitrary<infer Value> ? Value : never;

/** A field of a pattern: its text, and the values that the text stands for. */
interface Field {
  text: string;
  values: number[];
}

function field(least: number, most: number, value = fc.integer({ min: least, max: most })): fc.Arbitrary<Field> {
  const range = (text: string, from: number, to: number, step = 1) => ({
    text,
    values: Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, n) => from + n * step),
  });
  const ends = fc.tuple(value, value).map(([a, b]) => [Math.min(a, b), Math.max(a, b)] as const);
  const step = fc.integer({ min: 1, max: Math.min(most, 20) });
  const piece = fc.oneof(
    value.map((one) => range(`${one}`, one, one)),
    ends.map(([from, to]) => range(`${from}-${to}`, from, to)),
    fc.tuple(ends, step).map(([[from, to], by]) => range(`${from}-${to}/${by}`, from, to, by)),
  );
  const list = fc.array(piece, { minLength: 1, maxLength: 3 }).map((pieces) => ({
    text: pieces.map(({ text }) => text).join(),
    values: pieces.flatMap(({ values }) => values),
  }));
  const stepped = step.map((by) => range(`*/${by}`, least, most, by));
  return fc.oneof(list, list, stepped, fc.constant(range('*', least, most)));
}

interface DayField {
  text: string;
  has(wall: Date): boolean;
}

const lastDayOf = (wall: Date) => new Date(Date.UTC(wall.getUTCFullYear(), wall.getUTCMonth() + 1, 0)).getUTCDate();
const any = fc.constant<DayField>({ text: '*', has: () => true });
const mostlyAny = (...others: fc.Arbitrary<DayField>[]) =>
  fc.oneof({ arbitrary: any, weight: 2 * others.length }, ...others);
const by = (read: (wall: Date) => number, drawn: fc.Arbitrary<Field>) =>
  drawn.map(({ text, values }): DayField => ({ text, has: (wall) => values.includes(read(wall)) }));

const pattern = fc.record({
  minute: field(0, 59, fc.oneof(fc.constantFrom(0, 15, 30, 45), fc.nat(59))),
  hour: field(0, 23, fc.oneof(fc.constantFrom(0, 1, 2, 3, 23), fc.nat(23))),
  day: mostlyAny(
    by((wall) => wall.getUTCDate(), field(1, 31)),
    fc.constant({ text: 'L', has: (wall) => wall.getUTCDate() === lastDayOf(wall) }),
  ),
  month: mostlyAny(by((wall) => wall.getUTCMonth() + 1, field(1, 12))),
  weekday: mostlyAny(
    field(0, 7).map(({ text, values }) => ({ text, has: (wall) => values.some((n) => n % 7 === wall.getUTCDay()) })),
    fc.tuple(fc.nat(6), fc.integer({ min: 1, max: 5 })).map(([day, nth]) => ({
      text: `${WEEKDAYS[day]}#${nth}`,
      has: (wall) => wall.getUTCDay() === day && Math.ceil(wall.getUTCDate() / 7) === nth,
    })),
  ),
});

/**
 * The oracle: it reads the clocks in each minute. A pattern for every hour ticks whenever it fits them. Any other ticks
 * when it fits a time that the clocks have just reached or skipped for the first time.
 */
function walk({ zone, from, to }: Window, fits: (wall: Date) => boolean, isForEveryHour: boolean): number[] {
  const clocks = clocksOf(zone);
  const ticks: number[] = [];
  let reached = clocks(from).getTime();
  for (let instant = from + MINUTE; instant <= to; instant += MINUTE) {
    const shown = clocks(instant);
    const passed: Date[] = [];
    for (; reached < shown.getTime(); reached += MINUTE) passed.push(new Date(reached + MINUTE));
    if ((isForEveryHour ? [shown] : passed).some(fits)) ticks.push(instant);
  }
  return ticks;
}

/** Asks for the next tick from up to 300 ticks, and from every 13th minute, so also from inside of a repeated hour. */
function expectTicks(tickAfter: TickAfter, { from, to }: Window, ticks: number[]): void {
  const between = Array.from({ length: (to - from) / (13 * MINUTE) }, (_, n) => from + n * 13 * MINUTE + (n % 3) * 500);
  const show = (time: number) => (time <= to ? new Date(time).toISOString() : 'later');
  const rightAfter = (time: number) => ticks.find((each) => each > time) ?? Infinity;
  const foundAfter = (time: number) => [tickAfter(time) ?? Infinity].find((each) => each <= to) ?? Infinity;
  const asked = [...ticks.filter((_, n) => n % Math.ceil(ticks.length / 300) === 0), ...between];
  const time = asked.find((each) => foundAfter(each) !== rightAfter(each));
  const wrong = time && { after: show(time), got: show(foundAfter(time)), right: show(rightAfter(time)) };
  expect(wrong).toBeUndefined();
}

test(
  'a cron ticks as a walk over the minutes says, around the changes of the clocks',
  () =>
    fc.assert(
      fc.property(window, pattern, (days, { minute, hour, day, month, weekday }) => {
        const cron = [minute, hour, day, month, weekday].map(({ text }) => text).join(' ');
        const isEither = day.text !== '*' && weekday.text !== '*';
        const fits = (wall: Date) =>
          minute.values.includes(wall.getUTCMinutes()) &&
          hour.values.includes(wall.getUTCHours()) &&
          month.has(wall) &&
          (isEither ? day.has(wall) || weekday.has(wall) : day.has(wall) && weekday.has(wall));
        const ticks = walk(days, fits, new Set(hour.values).size === 24);
        expectTicks(ticksOf({ cron, zone: days.zone }, 0), days, ticks);
      }),
      searchRuns({ quick: 20, long: 2_000 }),
    ),
  SEARCH_TIMEOUT_MS,
);

test(
  'a period ticks as a walk over the minutes says, around the changes of the clocks',
  () =>
    fc.assert(
      fc.property(window, fc.constantFrom(...PERIODS), fc.nat(4 * 48), (days, every, halfHours) => {
        const daysBefore = { day: 5, week: 7, month: 30, year: 365 }[every];
        const began = days.from + halfHours * 30 * MINUTE - daysBefore * DAY;
        const first = clocksOf(days.zone)(began);
        const isItsDay = (wall: Date) => wall.getUTCDate() === Math.min(first.getUTCDate(), lastDayOf(wall));
        const fits = (wall: Date) =>
          (wall.getTime() - first.getTime()) % (every === 'week' ? 7 * DAY : DAY) === 0 &&
          (every === 'day' || every === 'week' || isItsDay(wall)) &&
          (every !== 'year' || wall.getUTCMonth() === first.getUTCMonth());
        fc.pre(first.getUTCSeconds() === 0);
        expectTicks(ticksOf(toRule('it', { every, zone: days.zone }), began), days, walk(days, fits, false));
      }),
      searchRuns({ quick: 5, long: 1_000 }),
    ),
  SEARCH_TIMEOUT_MS,
);
