import { Decoder, encode, type EnvelopeAttributes, type WireMessage } from '@tradewind/messages/codec.ts';
import type { Envelope, Lineage, NewEvent } from '@tradewind/messages/envelope.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import type { Contract, PartContext } from 'tradewind';
import { commands, events, type CommandName, type CommandOf, type EventName, type EventOf } from './catalogue.ts';

const eventDecoder = new Decoder(Object.values(events));
const commandDecoder = new Decoder(Object.values(commands));

/** Encodes an event for its stream. The event's data comes from the service itself, so it is not validated again. */
export function encodeEvent(event: EventOf<EventName>, attributes: EnvelopeAttributes): NewEvent {
  return encode(events[event.type].definition, event.data, attributes);
}

/** The part of a hand-written part's context that names, numbers and dates its messages. */
export interface Sender {
  contract: Contract;
  runtime: Pick<PartContext['runtime'], 'clock' | 'random'>;
}

/** Returns the attributes of a new message of a service, which is ordered with the others of its `partitionkey`. */
export function newAttributes(
  { contract, runtime }: Sender,
  partitionkey: string,
  lineage: Lineage,
  id = runtime.random.id(),
): EnvelopeAttributes {
  return { ...lineage, id, source: sourceOf(contract.service), partitionkey, now: runtime.clock.now() };
}

/** Encodes a command for its exchange. */
export function encodeCommand(
  command: CommandOf<CommandName>,
  attributes: EnvelopeAttributes,
  subject: string,
): Envelope {
  return { ...encode(commands[command.type].definition, command.data, attributes), subject };
}

/**
 * Decodes the event in an envelope, and upcasts older versions to the current one. The data is trusted, since only valid
 * events are stored.
 * @throws CodedError `message-type-unknown`, `message-from-the-future`
 */
export function decodeEvent<Name extends EventName = EventName>(message: WireMessage): EventOf<Name> {
  return eventDecoder.decode(message) as EventOf<Name>;
}

/**
 * Checks the data of an event against its schema: for events that may not come from a service.
 * @throws CodedError `message-invalid`, and those of `decodeEvent`
 */
export function validateEvent(message: WireMessage): void {
  eventDecoder.parse(message);
}

/** Returns the name of the event in an envelope, in any version; undefined if this program does not know it. */
export function decodeEventName(message: Pick<Envelope, 'type'>): EventName | undefined {
  return eventDecoder.find(message)?.type;
}

/**
 * Decodes the command in an envelope, upcast and validated, since it comes from another service.
 * @throws CodedError `message-type-unknown`, `message-from-the-future`, `message-invalid`
 */
export function decodeCommand<Name extends CommandName = CommandName>(message: WireMessage): CommandOf<Name> {
  return commandDecoder.parse(message) as CommandOf<Name>;
}
