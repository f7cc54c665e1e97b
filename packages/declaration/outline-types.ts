/** A system as JSON for people: its services, who sends and reads what, and its sagas and views. A browser can import this file. */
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
  /** Absent for a service that publishes no events. */
  topic?: string;
  parts: { kind: string; name: string }[];
  commands: MessageOutline[];
  events: MessageOutline[];
  queues: string[];
  groups: { name: string; parks: boolean }[];
}

export interface MessageOutline {
  /** As in the contract: `Held`. */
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
  /** Where its commands wait. */
  queues: string[];
}

export type PartOutline = SagaOutline | ViewOutline;

export interface SagaOutline {
  kind: 'saga';
  service: string;
  name: string;
  /** Until it is confirmed. The steps of one list run side by side. */
  steps: StepOutline[][];
  /** After it is confirmed. */
  afterwards: StepOutline[][];
  /** Events, as `SERVICE.NAME`. */
  startsOn: string[];
  cancelsOn: string[];
}

export interface StepOutline {
  name: string;
  kind: 'command' | 'event' | 'time';
  /** The command that it sends, or the event that it waits for. */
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
  /** Absent where a function makes the key. */
  key?: string;
  fields: string[];
  /** The fields that rows can be filtered by. */
  by: string[];
  /** Events, as `SERVICE.NAME`. */
  reads: string[];
}
