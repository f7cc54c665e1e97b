import { createHash } from 'node:crypto';
import type { Timer } from '@tradewind/event-store/port.ts';
import { id as idSchema } from '@tradewind/messages/id.ts';
import type { Rule } from '../schedules/events.ts';

/** The stream and the timer of a schedule have one name, which begins with this. */
export const SCHEDULE_PREFIX = 'engine.schedule:';

/** A timer is set this far ahead at most, since the poller takes a later one for the mistake of a clock. */
export const LONGEST_TIMER_MS = 86_400_000;

export interface ScheduleTimer {
  /** Is empty, since a saga with a `format` takes the timers without this field for its own. */
  saga: '';
  schedule: string;
  id: string;
  /** The next tick and its rule. A timer that a recovery has set lacks them. */
  tick?: number;
  rule?: Rule;
}

export function streamOf(schedule: string, id: string): string {
  return `${SCHEDULE_PREFIX}${schedule}:${id}`;
}

/** Returns the data of a schedule's timer; undefined for any other timer. */
export function toScheduleTimer({ id, data }: Timer): ScheduleTimer | undefined {
  return id.startsWith(SCHEDULE_PREFIX) ? (data as ScheduleTimer) : undefined;
}

/**
 * Returns the id of the run for a tick, such as `renewal.sub-1.20270131T090000Z`. It always fits the schema `id`: an id
 * that would break that is hashed.
 * @param id is undefined for a schedule of the whole system.
 */
export function runIdOf(schedule: string, id: string | undefined, at: number): string {
  const stamp = new Date(at).toISOString().replaceAll(/[-:]|\.\d+/g, '');
  if (id === undefined) return `${schedule}.${stamp}`;
  const plain = `${schedule}.${id}.${stamp}`;
  if (idSchema.safeParse(plain).success) return plain;
  return `${schedule}.${createHash('sha256').update(id).digest('base64url').slice(0, 16)}.${stamp}`;
}

/**
 * Returns the id of a run by hand, such as `payout.by-hand-5f3a9c01.20270131T090000Z`. No tick has it, even in the same second.
 * @param request tells the request from all others
 */
export function runIdByHand(schedule: string, request: string, at: number): string {
  return runIdOf(schedule, `by-hand-${createHash('sha256').update(request).digest('hex').slice(0, 8)}`, at);
}

/** Whether an id has the form that a schedule gives to its runs. */
export function isRunIdOf(schedule: string, id: string): boolean {
  return id.startsWith(`${schedule}.`) && hasRunId(id);
}

/** Whether a text, such as the id of a saga, has the id of a run in it. */
export function hasRunId(text: string): boolean {
  return /\.\d{8}T\d{6}Z/.test(text);
}
