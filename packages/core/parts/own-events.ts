import { types } from 'node:util';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import {
  parseMadeData,
  toEvent,
  toWritten,
  type EnvelopeAttributes,
  type KnownMessage,
} from '@tradewind/messages/codec.ts';
import type { Contract, EventType, Named } from '@tradewind/messages/contract.ts';
import { copyJson } from '@tradewind/messages/copy-json.ts';
import type { Lineage, NewEvent } from '@tradewind/messages/envelope.ts';
import { messageErrors } from '@tradewind/messages/errors.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { toTimeText } from '@tradewind/messages/time-text.ts';

/** The result of a user's decision function: one event, several, or none. */
export type Decided<Event> = Event | readonly Event[] | undefined;

/** The names of the events in a function's return type. */
export type NamesIn<Result> = Result extends readonly (infer Event)[]
  ? NamesIn<Event>
  : Result extends Named
    ? Result['type']
    : never;

/**
 * Validates the events that the user's code returned against the contract, since readers trust stored events.
 * @param sources the messages that the code got, besides the commands of the contract.
 * @returns the events as a store gives them back: as JSON, without fields that their schemas do not know
 * @throws CodedError `message-type-unknown` · `message-invalid`
 */
export function checkEvents(
  contract: Contract,
  decided: Decided<Named>,
  sources: readonly KnownMessage[] = [],
): Named[] {
  if (decided === undefined || decided === null) return [];
  const events = (Array.isArray(decided) ? decided : [decided]) as Named[];
  return events.map((event) => {
    const known = eventTypeOf(contract, event);
    return { type: known.type, data: checkMadeData(known, event.data, sources) };
  });
}

/**
 * Validates the data that the user's code has made for a message, and returns it as it is stored or sent.
 * @throws as `parseMadeData` and `asStored`
 */
export function checkMadeData(
  { type, definition }: KnownMessage,
  data: unknown,
  sources: readonly KnownMessage[],
): unknown {
  return asStored(type, parseMadeData(definition, data, sources));
}

/**
 * Copies a message's data as JSON. A field of `z.unknown()` lets anything pass, and must not look different before it
 * is stored and after.
 * @throws CodedError `message-invalid` for a Set or a Map, whose items JSON would drop
 */
export function asStored(message: string, data: unknown): unknown {
  return copyJson(data, (field, value) => {
    if (!types.isSet(value) && !types.isMap(value)) return value;
    throw messageErrors.error('message-invalid', `${message} has a Set or a Map in ${field}: JSON needs a list`);
  });
}

export function eventTypeOf({ service, events }: Contract, event: Named): EventType {
  const known = Object.hasOwn(events, event?.type) ? events[event.type] : undefined;
  if (!known) throw messageErrors.error('message-type-unknown', `${service} has no event ${event?.type}`);
  return known;
}

/** Builds the envelopes for the events of one decision, which all have the same partition key and cause. */
export class EventWriter {
  readonly #stamp: Omit<EnvelopeAttributes, 'id' | 'now'>;
  readonly #time: string;
  readonly #contract: Contract;
  readonly #runtime: Pick<ServiceRuntime, 'clock' | 'random'>;

  constructor(
    { contract, runtime }: { contract: Contract; runtime: Pick<ServiceRuntime, 'clock' | 'random'> },
    partitionkey: string,
    lineage: Lineage,
  ) {
    this.#contract = contract;
    this.#runtime = runtime;
    this.#stamp = { ...lineage, source: sourceOf(contract.service), partitionkey };
    this.#time = toTimeText(runtime.clock.now());
  }

  /** Wraps events of the service's own contract in envelopes. */
  events(events: readonly Named[]): NewEvent[] {
    return events.map((event) => this.message(eventTypeOf(this.#contract, event), event.data));
  }

  message({ definition }: Pick<EventType, 'definition'>, data: unknown, id = this.#runtime.random.id()): NewEvent {
    return toEvent(toWritten(definition, data), id, this.#time, this.#stamp);
  }
}
