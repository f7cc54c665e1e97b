/**
 * A JSON description of a system for the console: its services, who sends and reads which messages, and its sagas and
 * views. A browser can import this file.
 */
export interface Outline {
  name: string;
  description?: string;
  routes: { method: string; path: string; service: string }[];
  services: ServiceOutline[];
  links: Link[];
  sagas: SagaOutline[];
  views: ViewOutline[];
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

export type PartOutline = SagaOutline | ViewOutline;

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
}

export interface StepOutline {
  name: string;
  kind: 'command' | 'event' | 'time';
  /** The command that the step sends, or the event that it waits for. */
  message?: { service: string; name: string };
  done: string[];
  rejected: string[];
  timeoutMs?: number;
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
}
