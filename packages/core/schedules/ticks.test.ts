import { expect, test } from '@jest/globals';
import { id } from '@tradewind/messages/id.ts';
import { runIdOf } from '../parts/schedule-names.ts';
import { isNews, type Rule } from './events.ts';
import { chooseTick, describeNextTicks, doubtsOf, ticksOf, toRule } from './ticks.ts';

const zone = 'Europe/Berlin';
const ms = (time: string) => Date.parse(`${time}Z`);

function list(rule: Rule, began: string, count: number): string[] {
  const tickAfter = ticksOf(rule, ms(began));
  let at = ms(began);
  return Array.from({ length: count }, () => new Date((at = tickAfter(at) ?? NaN)).toISOString().slice(0, 16));
}

test.each([
  [31, [28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31, 31, 29]],
  [30, [28, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 29]],
  [29, [28, 29, 29, 29, 29, 29, 29, 29, 29, 29, 29, 29, 29]],
  [5, [5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5]],
])('a monthly schedule that began on January %i ticks in each month', (day, days) => {
  const ticks = list({ every: 'month', zone }, `2027-01-${String(day).padStart(2, '0')}T09:00`, 13);
  expect(ticks.map((tick) => Number(tick.slice(8, 10)))).toEqual(days);
  expect(ticks.at(-1)).toMatch(/^2028-02/);
});

test.each<[string, Rule, string, string[]]>([
  [
    'a time that spring leaves out runs when the gap ends',
    { cron: '30 2 * * *', zone },
    '2027-03-27T00:00',
    ['2027-03-27T01:30', '2027-03-28T01:00', '2027-03-29T00:30'],
  ],
  [
    'a time that autumn repeats runs once',
    { cron: '30 2 * * *', zone },
    '2027-10-30T12:00',
    ['2027-10-31T00:30', '2027-11-01T01:30'],
  ],
  [
    'it does not run again when asked within the repeated hour',
    { cron: '30 2 * * *', zone },
    '2027-10-31T01:10',
    ['2027-11-01T01:30'],
  ],
  [
    'a list of hours has the time that spring leaves out',
    { cron: '30 2,14 * * *', zone },
    '2027-03-27T22:00',
    ['2027-03-28T01:00', '2027-03-28T12:30'],
  ],
  [
    'a list of hours has the time that autumn repeats once',
    { cron: '30 2,14 * * *', zone },
    '2027-10-30T22:00',
    ['2027-10-31T00:30', '2027-10-31T13:30'],
  ],
  [
    'an hourly schedule has each real hour in spring',
    { cron: '0 * * * *', zone },
    '2027-03-27T23:30',
    ['2027-03-28T00:00', '2027-03-28T01:00', '2027-03-28T02:00'],
  ],
  [
    'an hourly schedule has each real hour in autumn',
    { cron: '0 * * * *', zone },
    '2027-10-30T23:30',
    ['2027-10-31T00:00', '2027-10-31T01:00', '2027-10-31T02:00'],
  ],
  [
    'a day without a midnight has its tick',
    { cron: '@daily', zone: 'America/Santiago' },
    '2027-09-04T12:00',
    ['2027-09-05T04:00', '2027-09-06T03:00'],
  ],
  [
    'a month begins on the day of its zone, and keeps its local time',
    { every: 'month', zone },
    '2027-01-31T23:30',
    ['2027-02-28T23:30', '2027-03-31T22:30'],
  ],
  [
    'a week keeps its weekday and local time',
    { every: 'week', zone },
    '2027-10-24T10:00',
    ['2027-10-31T11:00', '2027-11-07T11:00'],
  ],
  [
    'a day that began in the repeated hour ticks next on the day after',
    { every: 'day', zone },
    '2027-10-31T00:30',
    ['2027-11-01T01:30'],
  ],
  [
    'a year that began on a leap day ticks in each year',
    { every: 'year', zone: 'UTC' },
    '2028-02-29T08:00',
    ['2029-02-28T08:00', '2030-02-28T08:00', '2031-02-28T08:00', '2032-02-29T08:00'],
  ],
])('%s', (_, rule, began, ticks) => {
  expect(list(rule, began, ticks.length)).toEqual(ticks);
});

test("the latest of a year's missed seconds is found in few steps", () => {
  const tickAfter = ticksOf({ cron: '* * * * * *', zone }, 0);
  const now = ms('2028-01-01T00:00:00.500');
  let steps = 0;
  const chosen = chooseTick((time) => (steps++, tickAfter(time)), 'latest', {
    first: ms('2027-01-01T00:00'),
    until: now,
    now,
  });
  expect(chosen).toEqual({ at: now - 500, runs: true, next: now + 500 });
  expect(steps).toBeLessThan(100);
});

test('the ids of runs fit the schema of ids, and differ', () => {
  const ids = ['a', 'a b', 'x'.repeat(127), 'x'.repeat(128), undefined].map((each) => runIdOf('n'.repeat(30), each, 0));
  expect(new Set(ids.filter((each) => id.safeParse(each).success)).size).toBe(5);
});

test.each([
  ['a duplicate', { stream: 's', version: 2, key: 'k', at: 10 }, false],
  ['the next of its stream, from a clock that is behind', { stream: 's', version: 3, key: 'x', at: 1 }, true],
  ['the next of its key, from a clock that is behind', { stream: 't', version: 1, key: 'k', at: 1 }, true],
  ['an earlier one with another key', { stream: 't', version: 1, key: 'x', at: 9 }, false],
  ['a later one with another key', { stream: 't', version: 1, key: 'x', at: 11 }, true],
])('of the events that start and end a schedule, %s', (_, trigger, counts) => {
  expect(isNews({ seen: { s: 2 }, last: { stream: 's', version: 2, key: 'k', at: 10 } }, trigger)).toBe(counts);
});

test('the next ticks are written as the clocks of the zone show them', () => {
  expect(describeNextTicks({ cron: '30 2,14 * * *', zone }, ms('2027-10-30T22:00'))).toEqual([
    'Sun 2027-10-31 02:30:00 +02:00',
    'Sun 2027-10-31 14:30:00 +01:00',
    'Mon 2027-11-01 02:30:00 +01:00',
  ]);
});

test.each([
  ['0 12 * * ? *', '0 12 * * *'],
  ['cron(0/15 8-17 ? * 2-6 *)', '*/15 8-17 * * MON-FRI'],
  ['0 8 1 * ? *', '0 8 1 * *'],
  ['0 8 * * * 2027', '0 8 * * *'],
  ['0 15 10 ? * 6#3 2027', '15 10 * * FRI#3'],
  ['30 5/20 10 ? * 6L *', '30 5-59/20 10 * * FRIL'],
])('the cron %s of AWS or Quartz is refused, and %s is suggested', (cron, meant) => {
  expect(() => toRule('it', { cron })).toThrow(`You probably mean "${meant}"`);
  expect(doubtsOf('it', toRule('it', { cron: meant }))).toEqual([]);
});

test.each([
  ['BST', 'that would be the time of Asia/Dhaka, so use an IANA name, such as Europe/London'],
  ['ast', 'America/Halifax'],
  ['PDT', 'America/Los_Angeles'],
])('the zone %s is refused', (name, message) => {
  expect(() => toRule('it', { cron: '0 3 * * *', zone: name })).toThrow(message);
});

test.each([
  [{ zone: 'EST' }, 'has no summer time: use an IANA name, such as America/New_York'],
  [{ zone: 'CST' }, 'is taken for America/Chicago'],
  [{ zone: 'Etc/GMT+5' }, '5 h behind UTC'],
  [{ cron: '0 0 12 ? * 2' }, 'ticks on TUE, but in Quartz the weekday 2 is MON'],
  [{ cron: '0 9 1-7 * MON' }, 'write +MON for the days that are both'],
  [{ cron: '*/45 * * * *' }, 'but at the minutes 0,45'],
  [{ cron: '0 0 */14 * *' }, 'but at the days 1,15,29'],
  [{ cron: '* 3 * * *' }, 'ticks in each minute of the hour 3'],
  [{ cron: '* */5 * * * *' }, 'ticks in each second of the minute */5'],
])('%j gets a warning', (options, message) => {
  const rule = toRule('it', { cron: '0 3 * * *', ...options });
  expect(doubtsOf('it', rule)).toEqual([expect.stringContaining(message)]);
});

test.each([
  '0 0 12 * * ?',
  '0 0 12 ? * MON',
  '0 9 1-7 * +MON',
  '* 9-17 * * 1-5',
  '* * * * * *',
  '0 */6 * * *',
  '@daily',
])('the cron %s gets no warning', (cron) => expect(doubtsOf('it', toRule('it', { cron, zone: 'CET' }))).toEqual([]));
