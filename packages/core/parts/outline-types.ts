/**
 * A JSON description of a system for the console: its services, who sends and reads which messages, and its sagas and
 * views. A browser can import this file.
 */
export interface Outline {
  name: string;
  description?: string;
  hasTenants?: true;
  /** The tenant that is meant where none is named. */
  firstTenant?: string;
  routes: { method: string; path: string; service: string }[];
  services: ServiceOutline[];
  links: Link[];
  sagas: SagaOutline[];
  views: ViewOutline[];
  schedules: ScheduleOutline[];
  reactions: ReactionOutline[];
}

export interface ServiceOutline {
  name: string;
  /** The service's topic; absent if it publishes no events. */
  topic?: string;
  parts: { kind: string; name: string }[];
  commands: MessageOutline[];
  events: MessageOutline[];
  queues: string[];
  groups: { name: string; parks: boolean }[];
}

export interface MessageOutline {
  /** The message's name in its contract, such as `Held`. */
  name: string;
  /** The wire type without its version: `tradewind.rooms.held`. */
  type: string;
}

/** The messages of one kind that go from one service to another, or to itself. */
export interface Link {
  kind: 'commands' | 'events' | 'calls';
  from: string;
  to: string;
  messages: string[];
  /** Wire types of the events that show this traffic in the log: the events themselves, or the answers to the commands. */
  countedBy: string[];
  /** The queues in which the link's commands wait. */
  queues: string[];
}

export type PartOutline = SagaOutline | ViewOutline | ScheduleOutline | ReactionOutline;

export interface ScheduleOutline {
  kind: 'schedule';
  service: string;
  name: string;
  /** The cron pattern, or a period such as `every month`. */
  when: string;
  zone: string;
  missed: string;
  retired?: true;
  /** The saga that each tick starts. */
  starts?: string;
  /** The command that each tick sends, as `SERVICE.NAME`. */
  sends?: string;
  /** For a schedule for each id: the field with the id, and the events as `SERVICE.NAME`. */
  each?: { key: string; startsOn: string; endsOn: string[] };
}

export interface ReactionOutline {
  kind: 'reaction';
  service: string;
  name: string;
  /** The event, as `SERVICE.NAME`. */
  on: string;
  /** The command, as `SERVICE.NAME`; absent if the reaction runs a function. */
  sends?: string;
}

export interface SagaOutline {
  kind: 'saga';
  service: string;
  name: string;
  /** The steps before the saga is confirmed. The steps of one inner list run in parallel. */
  steps: StepOutline[][];
  /** The steps after the saga is confirmed. */
  afterwards: StepOutline[][];
  /** The events that start the saga, as `SERVICE.NAME`. */
  startsOn: string[];
  cancelsOn: string[];
  /** The steps that give up after some time, those of child sagas too. */
  limits: TimeLimit[];
}

/** A command with a limited number of attempts, or a wait for an event with a deadline. */
export interface TimeLimit {
  step: string;
  /** The child saga that has the step, at any depth. */
  child?: string;
  /** Absent for a wait. */
  attempts?: number;
  /** Absent if a command waits for `STEP_TIMEOUT_MS`, or if a deadline is computed. */
  timeoutMs?: number;
  /** What becomes of the saga when the step gives up. */
  outcome: 'cancelled' | 'child-cancelled' | 'goes-on';
}

export interface StepOutline {
  name: string;
  /** A `decision` is a branch, a `cancelIf`, a `denyCancel`, or the end of a round. */
  kind: 'command' | 'event' | 'time' | 'child' | 'decision';
  /** The command that the step sends, or the event that it waits for. */
  message?: { service: string; name: string };
  done: string[];
  rejected: string[];
  timeoutMs?: number;
  /** What sets the step apart, in words for a reader, such as `for each item, 10 at once`. */
  notes?: string[];
  /** The branches and repeats around the step, outermost first. */
  blocks?: { name: string; arm: 'then' | 'otherwise' | 'round' }[];
  undo?: StepOutline;
}

export interface ViewOutline {
  kind: 'view';
  service: string;
  name: string;
  version: number;
  group: string;
  /** The field that keys the view's rows; absent if a function computes the key. */
  key?: string;
  fields: string[];
  /** The fields that rows can be filtered by. */
  by: string[];
  /** The events that the view reads, as `SERVICE.NAME`. */
  reads: string[];
  /** For a projection: the user's tables that it fills. It has no rows of its own. */
  tables?: string[];
}
