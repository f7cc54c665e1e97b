import type { Readings } from './readings.ts';

/** Whether a date such as 01/02/2026 has the day or the month first. */
export type DateOrder = 'dmy' | 'mdy';

/** The languages whose names of months are read. */
const LANGUAGES = ['en', 'de', 'fr', 'es', 'it', 'pt', 'nl', 'id'];
const DAY_MS = 86_400_000;
/** The date from which spreadsheets count their days. */
const SHEET_EPOCH = Date.UTC(1899, 11, 30);

/** Matches a time of day, then words such as `Uhr CET`, and an offset such as `+01:00`, `GMT+1` or `(UTC+1)`. */
const CLOCK =
  /^(\d{1,2})(:\d{2})(:\d{2})?(?:[.,](\d{1,9}))?(?:\s*([ap])\.?\s?m\.?)?(?:\s*uhr)?\s*(?:[a-z]{1,5}\s*)?(?:(?:\((?:utc|gmt))?([+-]\d{1,2}(?::?\d{2})?)\)?)?$/i;
const WEEKDAY = /^(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*\.?,?\s+/i;
const YEAR_FIRST = /^(\d{4})([-/.])(\d{1,2})\2(\d{1,2})(?![\d])/;
const YEAR_LAST = /^(\d{1,2})([-/.])(\d{1,2})\2(\d{4}|\d{2})(?![\d])/;
const DAY_NAME_YEAR = /^(\d{1,2})[-\s.]*(?:de )?(\p{L}{3,})[-\s.,]+(?:de )?(\d{4}|\d{2})(?![\d])/iu;
const NAME_DAY_YEAR = /^(\p{L}{3,})[-\s.]+(\d{1,2})[-\s,]+(\d{4}|\d{2})(?![\d:])/u;

/**
 * Parses a time as shops write it, as UTC if it has no zone or only a zone's name.
 * @returns epoch milliseconds with the day first and with the month first; both are equal if the text is unambiguous.
 */
export function readTime(text: string): Readings<DateOrder, number> {
  const plain = text.normalize('NFKC').trim().replace(WEEKDAY, '');
  const counted = readCount(plain);
  if (counted !== undefined) return { dmy: counted, mdy: counted };
  const date = readDate(plain);
  if (!date) return {};
  const clock = readClock(plain.slice(date.length).replace(/^(?:t|,|\s|(?:at|um|à|às|om)\s)+/i, ''));
  if (clock === undefined) return {};
  const [dmy, mdy] = [date.dmy, date.mdy].map((day) => (day === undefined ? undefined : day + clock));
  return { dmy, mdy };
}

/** Whether two times are a day apart or more, however they are read. */
export function areDaysApart(one: string, other: string): boolean {
  if (one === other) return false;
  const [first, second] = [readTime(one), readTime(other)];
  const gaps = (['dmy', 'mdy'] as const).map((way) => Math.abs((first[way] ?? NaN) - (second[way] ?? NaN)));
  return gaps.some((gap) => gap >= DAY_MS) && !gaps.some((gap) => gap < DAY_MS);
}

/**
 * Parses a time that is one number: seconds or milliseconds since 1970, a date without separators, or a spreadsheet's
 * days since 1900.
 */
function readCount(text: string): number | undefined {
  if (/^1\d{9}$/.test(text)) return Number(text) * 1_000;
  if (/^1\d{12}$/.test(text)) return Number(text);
  const [, year, month, day] = /^((?:19|20)\d{2})(\d{2})(\d{2})$/.exec(text) ?? [];
  if (year !== undefined) return dayOf(year, month, day);
  return /^[2-7]\d{4}(?:\.\d+)?$/.test(text) ? Math.round(SHEET_EPOCH + Number(text) * DAY_MS) : undefined;
}

function readDate(text: string): (Readings<DateOrder, number> & { length: number }) | undefined {
  const certain = (matched: RegExpExecArray, day: number | undefined) => ({
    dmy: day,
    mdy: day,
    length: matched[0].length,
  });
  const yearFirst = YEAR_FIRST.exec(text);
  if (yearFirst) return certain(yearFirst, dayOf(yearFirst[1], yearFirst[3], yearFirst[4]));
  const dayNamed = DAY_NAME_YEAR.exec(text);
  if (dayNamed) return certain(dayNamed, dayOf(dayNamed[3], monthOf(dayNamed[2]), dayNamed[1]));
  const named = NAME_DAY_YEAR.exec(text);
  if (named) return certain(named, dayOf(named[3], monthOf(named[1]), named[2]));
  const yearLast = YEAR_LAST.exec(text);
  if (!yearLast) return undefined;
  const [{ length }, one, separator, two, year] = yearLast;
  return {
    length,
    dmy: dayOf(year, two, one),
    // A date with dots has the day first in every country.
    mdy: separator === '.' ? dayOf(year, two, one) : dayOf(year, one, two),
  };
}

/** Returns the start of a day in epoch milliseconds; undefined if there is no such day. */
function dayOf(year = '', month = '', day = ''): number | undefined {
  const [y, m, d] = [Number(year) + (year.length === 2 ? 2_000 : 0), Number(month), Number(day)];
  // `Date.UTC` would take the year 0001 for 1901.
  const at = new Date(new Date(0).setUTCFullYear(y, m - 1, d));
  return at.getUTCMonth() === m - 1 && at.getUTCDate() === d ? at.getTime() : undefined;
}

/** Numbers of months by their long and short names. It is filled on first use, since loading locales takes time. */
const months = new Map<string, number>();

function monthOf(name = ''): string {
  if (months.size === 0) for (const [each, month] of LANGUAGES.flatMap(listMonths)) months.set(each, month);
  const word = name.toLowerCase();
  return String(months.get(word) ?? months.get(word.slice(0, 3)) ?? 0);
}

function listMonths(language: string): [string, number][] {
  return (['short', 'long'] as const).flatMap((month) => {
    const names = new Intl.DateTimeFormat(language, { month, timeZone: 'UTC' });
    return Array.from({ length: 12 }, (_, index): [string, number] => [
      names.format(Date.UTC(2000, index)).toLowerCase().replace('.', ''),
      index + 1,
    ]);
  });
}

/** Parses a time of day into milliseconds after midnight UTC. */
function readClock(text: string): number | undefined {
  if (text === '') return 0;
  const [, hour = '', minute, second = ':00', fraction = '0', half, zone] = CLOCK.exec(text) ?? [];
  const hours = half === undefined ? hour : String((Number(hour) % 12) + (half.toLowerCase() === 'p' ? 12 : 0));
  const at = Date.parse(`1970-01-01T${hours.padStart(2, '0')}${minute}${second}.${fraction}Z`);
  return Number.isNaN(at) ? undefined : at - offsetOf(zone);
}

/** Converts a zone offset such as `+0530` to milliseconds. */
function offsetOf(zone = ''): number {
  const [, sign, hours = 0, minutes = 0] = /^([+-])(\d{1,2}):?(\d{2})?$/.exec(zone) ?? [];
  return (Number(hours) * 60 + Number(minutes)) * (sign === '-' ? -60_000 : 60_000);
}
