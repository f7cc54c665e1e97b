import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ColumnReading, resolve } from './readings.ts';
import { readTime } from './times.ts';

const at = (text: string) => Object.values(readTime(text)).map((time) => time && new Date(time).toISOString());

test.each([
  ['2026-05-01', '2026-05-01T00:00:00.000Z'],
  ['2026/5/1', '2026-05-01T00:00:00.000Z'],
  ['20260501', '2026-05-01T00:00:00.000Z'],
  ['2026-05-01 10:00', '2026-05-01T10:00:00.000Z'],
  ['2026-05-01T10:00:01.5Z', '2026-05-01T10:00:01.500Z'],
  ['2026-05-01T10:00:00+02:00', '2026-05-01T08:00:00.000Z'],
  ['2026-05-01T10:00:00-0130', '2026-05-01T11:30:00.000Z'],
  ['2026-05-01T10:00:00+02', '2026-05-01T08:00:00.000Z'],
  ['2026-04-04 14:49:57 +0500', '2026-04-04T09:49:57.000Z'],
  ['2026-05-01 10:00:00 UTC', '2026-05-01T10:00:00.000Z'],
  ['2026-05-01 10:00:00 PDT', '2026-05-01T10:00:00.000Z'],
  ['17.03.2026', '2026-03-17T00:00:00.000Z'],
  ['01.03.26 9:05', '2026-03-01T09:05:00.000Z'],
  ['Oct-05-26', '2026-10-05T00:00:00.000Z'],
  ['5 Oct 2026', '2026-10-05T00:00:00.000Z'],
  ['Mon, 05 Oct 2026 14:00:00 +0000', '2026-10-05T14:00:00.000Z'],
  ['October 5, 2026 at 3:04 PM', '2026-10-05T15:04:00.000Z'],
  ['Dec 8, 2026 12:15:51 AM', '2026-12-08T00:15:51.000Z'],
  ['9. März 2026 um 7:30 Uhr MEZ(UTC+1)', '2026-03-09T06:30:00.000Z'],
  ['2 de dic. de 2026', '2026-12-02T00:00:00.000Z'],
  ['14 juil. 2026 10:00 GMT+2', '2026-07-14T08:00:00.000Z'],
  ['46143.5', '2026-05-01T12:00:00.000Z'],
  ['1777629600', '2026-05-01T10:00:00.000Z'],
])('%s is a time', (text, expected) => {
  expect(at(text)).toEqual([expected, expected]);
});

test('day and month are told apart where one of them cannot be a month', () => {
  expect(at('17/03/2026 09:05')).toEqual(['2026-03-17T09:05:00.000Z', undefined]);
  expect(at('3/17/26')).toEqual([undefined, '2026-03-17T00:00:00.000Z']);
  expect(at('05/01/2026')).toEqual(['2026-01-05T00:00:00.000Z', '2026-05-01T00:00:00.000Z']);
});

test.each(['', 'yesterday', '2026-13-01', '2026-02-30', '31/31/2026', '2026-05-01 25:00', '2026-05-01 soon', '12'])(
  '%j is none',
  (text) => expect(at(text).filter(Boolean)).toEqual([]),
);

test('a column is read as it was written, or it is asked how', async () => {
  const day = fc.date({ min: new Date('2000-01-01'), max: new Date('2068-12-31'), noInvalidDate: true });
  const way = fc.constantFrom('dmy' as const, 'mdy' as const);
  await fc.assert(
    fc.property(fc.array(day, { minLength: 1, maxLength: 20 }), way, fc.boolean(), (days, written, isShort) => {
      const texts = days.map((each) => {
        const [year = '', month = '', date = ''] = each.toISOString().slice(0, 10).split('-');
        return [...(written === 'dmy' ? [date, month] : [month, date]), isShort ? year.slice(2) : year].join('/');
      });
      const column = new ColumnReading(['dmy', 'mdy']);
      for (const [line, text] of texts.entries()) column.add(readTime(text), text, line);
      const found = column.decide();
      if (typeof found === 'object') return expect(days.every((each) => each.getUTCDate() <= 12)).toBe(true);
      const read = texts.map((text) => new Date(resolve(readTime(text), found) ?? 0).toISOString().slice(0, 10));
      expect(read).toEqual(days.map((each) => each.toISOString().slice(0, 10)));
    }),
    { seed: 1, numRuns: 300 },
  );
});
