import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { Cron, CronPattern } from 'croner';
import { findCronDoubts, findSpellingFault } from './cron-spelling.ts';
import { PERIODS, type Rule } from './events.ts';
import { ZoneClock } from './zone-clock.ts';
import { findZoneDoubt, findZoneFault } from './zone-names.ts';

/** What becomes of the ticks that have passed while no process ran them. */
export type Missed = 'all' | 'latest' | 'skip';

/** With `skip`, a tick that is later than this counts as missed. */
const GRACE_MS = 600_000;

/** Returns the first tick after a time, or null if there is none. Times are epoch milliseconds. */
export type TickAfter = (time: number) => number | null;

/**
 * Croner finds the wall times, and knows nothing of the zone, since its treatment of a change of the clocks depends on
 * how a pattern is spelled.
 * @param began the time whose day and time of day a rule with `every` repeats.
 */
export function ticksOf(rule: Rule, began: number): TickAfter {
  const clock = new ZoneClock(rule.zone);
  const patterns = 'cron' in rule ? [rule.cron] : patternsOf(rule.every, new Date(clock.wallTimeAt(began)));
  const crons = patterns.map((pattern) => new Cron(pattern, { utcOffset: 0 }));
  const wallTimeAfter = (wall: number) => {
    const times = crons.flatMap((cron) => cron.nextRun(new Date(wall))?.getTime() ?? []);
    return times.length > 0 ? Math.min(...times) : null;
  };
  const isForEveryHour = 'cron' in rule && new CronPattern(rule.cron).hour.every(Boolean);
  return (time) => (isForEveryHour ? clock.nextShowing(wallTimeAfter, time) : clock.nextReaching(wallTimeAfter, time));
}

/** Writes the next three ticks of a cron as the clocks of its zone show them. */
export function describeNextTicks(rule: Extract<Rule, { cron: string }>, now: number): string[] {
  const [tickAfter, clock] = [ticksOf(rule, now), new ZoneClock(rule.zone)];
  const ticks: string[] = [];
  for (let at = tickAfter(now); at !== null && ticks.length < 3; at = tickAfter(at)) ticks.push(clock.describe(at));
  return ticks;
}

/** Writes a rule's pattern, or its period such as `every month`. */
export function describeRule(rule: Rule): string {
  return 'cron' in rule ? rule.cron : `every ${rule.every}`;
}

/** Writes a period as cron patterns. A month that lacks the day of the beginning gets its last day, `L`. */
function patternsOf(every: (typeof PERIODS)[number], wall: Date): string[] {
  const [month, day, weekday] = [wall.getUTCMonth() + 1, wall.getUTCDate(), wall.getUTCDay()];
  const time = `${wall.getUTCSeconds()} ${wall.getUTCMinutes()} ${wall.getUTCHours()}`;
  const days = {
    day: ['* * *'],
    week: [`* * ${weekday}`],
    month: day === 31 ? ['L * *'] : day > 28 ? [`${day} 1,3-12 *`, 'L 2 *'] : [`${day} * *`],
    year: month === 2 && day === 29 ? ['L 2 *'] : [`${day} ${month} *`],
  };
  return days[every].map((each) => `${time} ${each}`);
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
  const ofZone = findZoneFault(zone);
  if (ofZone) refuseDeclaration(`${subject} has the zone ${JSON.stringify(zone)}: ${ofZone}`);
  if ((cron === undefined) === (options.every === undefined))
    refuseDeclaration(`${subject} needs either cron or every`);
  if (cron === undefined) {
    const every = PERIODS.find((each) => each === options.every);
    return every ? { every, zone } : refuseDeclaration(`every of ${subject} must be one of ${PERIODS.join(', ')}`);
  }
  const fault = findSpellingFault(cron) ?? findCronFault(cron, zone);
  return fault ? refuseDeclaration(`${subject} has the cron ${JSON.stringify(cron)}: ${fault}`) : { cron, zone };
}

/** Lists what is probably a mistake in a valid rule, a sentence for each. */
export function doubtsOf(subject: string, rule: Rule): string[] {
  const ofZone = findZoneDoubt(rule.zone);
  const ofCron = 'cron' in rule ? findCronDoubts(rule.cron) : [];
  return [...(ofZone ? [`has the zone ${rule.zone}, ${ofZone}`] : []), ...ofCron].map((each) => `${subject} ${each}`);
}

function findCronFault(cron: string, zone: string): string | undefined {
  try {
    return ticksOf({ cron, zone }, 0)(Date.UTC(2026, 0, 1)) === null ? 'no date fits it' : undefined;
  } catch (error) {
    return errorMessage(error).replace('CronPattern: ', '');
  }
}
