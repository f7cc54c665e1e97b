import type { CommandType, EventType } from '@tradewind/messages/contract.ts';
import type { DeclaredReach } from '../commands/owner.ts';
import type { Saga } from '../sagas/saga.ts';
import type { Rule } from './events.ts';
import type { Missed } from './ticks.ts';

/** One tick of a schedule, as the user's code gets it. */
export interface Tick {
  /** The same for every attempt at this tick, and for no other tick. It fits the schema `id`. */
  runId: string;
  /** When the tick was due, in RFC 3339 format. */
  at: string;
}

/** A schedule as the engine runs it, without the types of its messages. `schedule.ts` builds it. */
export interface ScheduleDefinition {
  name: string;
  rule: Rule;
  missed: Missed;
  retired: boolean;
  /** What each tick does. */
  target: { start: Saga } | { send: CommandType; reach: DeclaredReach };
  /** Makes the input of the saga, or the data of the command. */
  data(tick: Tick, event: unknown): unknown;
  /** Absent for a schedule of the whole system. */
  each?: { key: string; startOn: EventType; endOn: readonly EventType[]; atStart: boolean };
}
