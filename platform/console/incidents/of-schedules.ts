import type { ScheduleReport } from '@tradewind/core/schedules/runtime/schemas.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import type { Incident } from './incident.ts';
import type { Observation } from './observation.ts';
import { ageOf, firstLineOf, serviceOf } from './words.ts';

/** Finds the schedules that are paused, and those with a tick that does not run. */
export function findScheduleIncidents({ heldSchedules = [] }: Observation, now: number): Incident[] {
  return heldSchedules.flatMap((report) => ofSchedule(report, now) ?? []);
}

function ofSchedule({ schedule, paused, late }: ScheduleReport, now: number): Incident | undefined {
  const about = { subject: schedule, services: [serviceOf(schedule)], holdsUp: [] };
  const link = { title: 'Open the schedules', page: { path: ['_schedules'] } };
  if (paused)
    return {
      kind: 'schedule-paused',
      ...about,
      cause: `The schedule ${schedule} was paused by ${describePrincipal(paused.by)} ${ageOf(paused.since, now)} ago${paused.reason ? `: ${paused.reason}` : ''}`,
      cure: {
        advice: 'Resume it once the reason for the pause is gone',
        ...link,
        command: `schedules resume ${schedule}`,
      },
    };
  if (!late) return undefined;
  return {
    kind: 'schedule-late',
    ...about,
    cause: `A tick of the schedule ${schedule} is ${ageOf(late.since, now)} late`,
    error: late.error && firstLineOf(late.error),
    cure: {
      advice: late.error
        ? 'Correct the cause, and the next attempt goes through'
        : 'If it does not catch up, look for errors in the log of its service',
      ...link,
    },
  };
}
