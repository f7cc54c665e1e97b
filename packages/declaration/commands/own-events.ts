import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { encode, parseData, type EnvelopeAttributes } from '@tradewind/messages/codec.ts';
import type { Contract, EventType, Named } from '@tradewind/messages/contract.ts';
import type { Lineage, NewEvent } from '@tradewind/messages/envelope.ts';
import { messageErrors } from '@tradewind/messages/errors.ts';
import { sourceOf } from '@tradewind/messages/names.ts';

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
 * @returns the events as they are stored, without fields that their schemas do not know
 * @throws CodedError `message-type-unknown` · `message-invalid`
 */
export function checkEvents(contract: Contract, decided: Decided<Named>): Named[] {
  return [decided ?? []].flat().map((event) => {
    const { type, definition } = eventTypeOf(contract, event);
    return { type, data: parseData(definition, event.data) };
  });
}

export function eventTypeOf({ service, events }: Contract, event: Named): EventType {
  const known = Object.hasOwn(events, event?.type) ? events[event.type] : undefined;
  if (!known) throw messageErrors.error('message-type-unknown', `${service} has no event ${event?.type}`);
  return known;
}

/** Builds the envelopes for the events of one decision, which all have the same partition key and cause. */
export class EventWriter {
  readonly #stamp: Omit<EnvelopeAttributes, 'id'>;
  readonly #contract: Contract;
  readonly #runtime: Pick<ServiceRuntime, 'clock' | 'random'>;

  constructor(
    { contract, runtime }: { contract: Contract; runtime: Pick<ServiceRuntime, 'clock' | 'random'> },
    partitionkey: string,
    lineage: Lineage,
  ) {
    this.#contract = contract;
    this.#runtime = runtime;
    this.#stamp = { ...lineage, source: sourceOf(contract.service), partitionkey, now: runtime.clock.now() };
  }

  /** Wraps events of the service's own contract in envelopes. */
  events(events: readonly Named[]): NewEvent[] {
    return events.map((event) => this.message(eventTypeOf(this.#contract, event), event.data));
  }

  message({ definition }: Pick<EventType, 'definition'>, data: unknown, id = this.#runtime.random.id()): NewEvent {
    return encode(definition, data, { ...this.#stamp, id });
  }
}
