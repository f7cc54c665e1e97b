import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { Cron } from 'croner';
import { PERIODS, type Rule } from './events.ts';

/** What becomes of the ticks that have passed while no process ran them. */
export type Missed = 'all' | 'latest' | 'skip';

/** With `skip`, a tick that is later than this counts as missed. */
const GRACE_MS = 600_000;

/** Returns the first tick after a time, or null if there is none. Times are epoch milliseconds. */
export type TickAfter = (time: number) => number | null;

/** @param began the time whose day and time of day a rule with `every` repeats. */
export function ticksOf(rule: Rule, began: number): TickAfter {
  const patterns = 'cron' in rule ? [rule.cron] : patternsOf(rule, began);
  const crons = patterns.map((pattern) => new Cron(pattern, { timezone: rule.zone }));
  return (time) => {
    const ticks = crons.flatMap((cron) => cron.nextRun(new Date(time))?.getTime() ?? []);
    return ticks.length > 0 ? Math.min(...ticks) : null;
  };
}

/** Writes a period as cron patterns. A month that lacks the day of the beginning gets its last day, `L`. */
function patternsOf({ every, zone }: Extract<Rule, { every: string }>, began: number): string[] {
  const { month, day, weekday, time } = wallClock(began, zone);
  const days = {
    day: ['* * *'],
    week: [`* * ${weekday}`],
    month: day === 31 ? ['L * *'] : day > 28 ? [`${day} 1,3-12 *`, 'L 2 *'] : [`${day} * *`],
    year: month === 2 && day === 29 ? ['L 2 *'] : [`${day} ${month} *`],
  };
  return days[every].map((each) => `${time} ${each}`);
}

function wallClock(at: number, timeZone: string) {
  const text = new Date(at).toLocaleString('en-US', { timeZone, hourCycle: 'h23' });
  const [month = 1, day = 1, year = 0, ...time] = text.split(/\D+/).map(Number);
  const weekday = new Date(Date.UTC(year, month - 1, day)).getUTCDay();
  return { month, day, weekday, time: time.reverse().join(' ') };
}

/**
 * Chooses which of the ticks from `first` up to `until` comes next, and whether it runs.
 * @param first a tick that is not after `until`.
 */
export function chooseTick(
  tickAfter: TickAfter,
  missed: Missed,
  { first, until, now }: { first: number; until: number; now: number },
): { at: number; runs: boolean; next: number | null } {
  let at = first;
  let next = tickAfter(at);
  while (missed !== 'all' && next !== null && next <= until) {
    // Trying the middle first keeps a long outage of a frequent schedule from taking a step for each tick.
    const later = tickAfter(Math.floor((next + until) / 2));
    at = later !== null && later <= until ? later : next;
    next = tickAfter(at);
  }
  return { at, runs: missed !== 'skip' || now - at <= GRACE_MS, next };
}

/**
 * Validates the options that say when a schedule ticks.
 * @throws CodedError `declaration-invalid`
 */
export function toRule(subject: string, options: { cron?: string; every?: string; zone?: string }): Rule {
  const { cron, zone = 'UTC' } = options;
  try {
    wallClock(0, zone);
  } catch {
    refuseDeclaration(`${subject} has the zone ${JSON.stringify(zone)}: use an IANA name, such as Europe/Berlin`);
  }
  if ((cron === undefined) === (options.every === undefined))
    refuseDeclaration(`${subject} needs either cron or every`);
  if (cron === undefined) {
    const every = PERIODS.find((each) => each === options.every);
    return every ? { every, zone } : refuseDeclaration(`every of ${subject} must be one of ${PERIODS.join(', ')}`);
  }
  const fault = findCronFault(cron, zone);
  return fault ? refuseDeclaration(`${subject} has the cron ${JSON.stringify(cron)}: ${fault}`) : { cron, zone };
}

function findCronFault(cron: string, zone: string): string | undefined {
  if (typeof cron !== 'string' || !/^(@\w+|[^\s:]+(\s+[^\s:]+){4,5})$/.test(cron.trim()))
    return 'write minute, hour, day, month and weekday, as in "0 3 * * *", and seconds before them if you need those';
  try {
    return ticksOf({ cron, zone }, 0)(Date.UTC(2026, 0, 1)) === null ? 'no date fits it' : undefined;
  } catch (error) {
    return errorMessage(error).replace('CronPattern: ', '');
  }
}
