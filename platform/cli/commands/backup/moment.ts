import { readDuration } from '@tradewind/messages/duration.ts';
import { InvalidArgumentError } from 'commander';

/** A time of ISO 8601, or as psql prints it. The zone is required, since a guess could restore the wrong hour. */
const TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(?:Z|UTC|([+-]\d\d)(?::?(\d\d))?)$/;

/** Parses a past moment: a time with its zone, or a duration before `now`. */
export function parseMoment(text: string, now: number): Date {
  const ago = readDuration(text);
  const moment = new Date(ago === undefined ? readTime(text) : now - ago);
  if (Number.isNaN(moment.getTime()))
    throw new InvalidArgumentError(
      'Write a time with its zone, such as 2030-01-31T14:05:00Z, or how long ago, such as 15m.',
    );
  if (moment.getTime() > now) throw new InvalidArgumentError('That time is in the future.');
  return moment;
}

function readTime(text: string): number {
  const [, day = '', time, hours = '+00', minutes = '00'] = TIME.exec(text) ?? [];
  // JavaScript would take 30 February for a day of March.
  return new Date(day).getUTCDate() === Number(day.slice(-2)) ? Date.parse(`${day}T${time}${hours}:${minutes}`) : NaN;
}
