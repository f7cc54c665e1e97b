import type { WireMessage } from '@tradewind/messages/codec.ts';
import { contract, type EventIn } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { wireMessage } from '../commands/engine-events.ts';

export const PERIODS = ['day', 'week', 'month', 'year'] as const;

const rule = z.union([
  z.object({ cron: z.string(), zone: z.string() }),
  z.object({ every: z.enum(PERIODS), zone: z.string() }),
]);
/** When a schedule ticks. It is stored, so that processes of two releases agree on the ticks. */
export type Rule = z.output<typeof rule>;

const instant = z.int().meta({ description: 'Epoch milliseconds.' });
const next = instant.nullable();
const trigger = z
  .object({ stream: z.string(), version: z.int(), key: z.string(), at: instant })
  .meta({ description: 'Where the event that caused this one is in its stream and in the log, and its time.' });
export type Trigger = z.output<typeof trigger>;

/** The events of a schedule. Each id of a schedule has its own stream. */
export const scheduleEvents = contract('engine', {
  events: {
    ScheduleBegan: {
      summary: 'A schedule has begun, for the system or for one id.',
      schema: z.object({ rule, began: instant, next, event: wireMessage.optional(), trigger: trigger.optional() }),
    },
    ScheduleChanged: { summary: 'A release has changed when a schedule ticks.', schema: z.object({ rule, next }) },
    ScheduleTicked: {
      summary: 'A schedule has run for a tick, or has skipped it. Earlier ticks without this event were missed.',
      schema: z.object({ at: instant, ran: z.boolean(), next }),
    },
    ScheduleEnded: { summary: 'A schedule has ended.', schema: z.object({ trigger: trigger.optional() }) },
  },
});
export type ScheduleEvent = EventIn<typeof scheduleEvents>;

export interface Running {
  rule: Rule;
  began: number;
  /** The first tick that has not been handled. */
  next: number | null;
  /** The event that started the schedule. */
  event?: WireMessage | undefined;
}

export interface ScheduleState {
  running?: Running | undefined;
  /** The time of the last tick that has run, also before the schedule was started anew. */
  lastRun?: number;
  /** The last event that started or ended the schedule. */
  last?: Trigger;
  /** The highest version of such an event, for each stream that had one. */
  seen: Record<string, number>;
}

export const scheduleFold = {
  initial: { seen: {} } as ScheduleState,
  evolve(state: ScheduleState, { type, data }: ScheduleEvent): ScheduleState {
    switch (type) {
      case 'ScheduleBegan': {
        const { trigger, ...running } = data;
        return { ...noting(state, trigger), running };
      }
      case 'ScheduleChanged':
        return { ...state, running: state.running && { ...state.running, ...data } };
      case 'ScheduleTicked':
        return {
          ...state,
          ...(data.ran && { lastRun: data.at }),
          running: state.running && { ...state.running, next: data.next },
        };
      case 'ScheduleEnded':
        return { ...noting(state, data.trigger), running: undefined };
    }
  },
};

function noting(state: ScheduleState, last: Trigger | undefined): ScheduleState {
  return last ? { ...state, last, seen: { ...state.seen, [last.stream]: last.version } } : state;
}

/**
 * Whether an event that starts or ends a schedule is neither a duplicate nor overtaken by a later one. The log orders
 * the events of one key, and only their times can order others.
 */
export function isNews({ seen, last }: ScheduleState, { stream, version, key, at }: Trigger): boolean {
  if (version <= (seen[stream] ?? 0)) return false;
  return !last || last.key === key || last.stream === stream || last.at <= at;
}

/**
 * Whether a tick would have the id of the last run, which names its second. That happens if a schedule with `atStart` is started
 * twice within a second. A second run would send the same command again with other data.
 */
export function hasRunAt({ lastRun }: ScheduleState, at: number): boolean {
  return lastRun !== undefined && Math.floor(lastRun / 1_000) === Math.floor(at / 1_000);
}
