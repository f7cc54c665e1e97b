import { storedNameOfEvent, type Reading } from '../../parts/part-added.ts';
import type { ScheduleDefinition } from '../definition.ts';

/** Describes what a schedule for each id reads. A retired one reads nothing. */
export function readingOf({ each, retired }: ScheduleDefinition): Reading {
  if (!each || retired) return { events: [] };
  const ends = each.endOn.map((event) => `endOn ${storedNameOfEvent(event)}`);
  return { events: [`startOn ${storedNameOfEvent(each.startOn)}`, ...ends.sort()], key: each.key };
}

/** Says what a schedule's position in the log keeps it from doing, although its changed declaration asks for it. */
export function findOverruled(name: string, former: Reading, declared: Reading): string | undefined {
  const added = declared.events.filter((each) => !former.events.includes(each));
  const changes = former.key === declared.key ? added : [...added, `the key ${declared.key}`];
  if (declared.events.length === 0 || changes.length === 0) return undefined;
  if (former.events.length === 0)
    return `the schedule ${name} was retired, so its former ids stay ended: with another name it reads all past events`;
  return `the schedule ${name} now has ${changes.join(' and ')}, which counts only for events that it has not read yet: if past events matter, retire it, and give the new schedule another name`;
}
