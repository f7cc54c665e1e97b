import { decodeEvent, decodeEventName, validateEvent } from '@tradewind/contracts/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { streamKey, streamKindByEvent, type OrderStream, type StreamKind } from './order-stream.ts';

/** An event that concerns an order, upcast to its current version, with its position in its stream. */
export interface RecordedEvent extends OrderStream {
  key: string;
  version: number;
  event: DomainEvent;
  envelope: Envelope;
}

/**
 * Decodes the events that concern an order. It skips all others without decoding them, also unknown types.
 * @throws CodedError `message-from-the-future`: to skip such an event would lose it permanently · `message-invalid`
 */
export function decodeOrderEvents(envelopes: Iterable<Envelope>): RecordedEvent[] {
  const found: RecordedEvent[] = [];
  for (const envelope of envelopes) {
    const kind = findStreamKind(envelope);
    if (kind !== undefined) found.push(decodeRecordedEvent(kind, envelope));
  }
  return found;
}

/** Lists the distinct streams of these events. */
export function listStreamsOf(events: Iterable<RecordedEvent>): OrderStream[] {
  const strands = new Map<string, OrderStream>();
  for (const { key, kind, orderId } of events) if (!strands.has(key)) strands.set(key, { kind, orderId });
  return [...strands.values()];
}

function findStreamKind(envelope: Envelope): StreamKind | undefined {
  const name = decodeEventName(envelope);
  const kind = name && streamKindByEvent[name];
  return kind === 'none' ? undefined : kind;
}

function decodeRecordedEvent(kind: StreamKind, envelope: Envelope): RecordedEvent {
  const event: DomainEvent = decodeEvent(envelope);
  const { orderId } = event.data as { orderId: string };
  if (!isPlausible(event)) validateEvent(envelope);
  return {
    kind,
    orderId,
    key: streamKey({ kind, orderId }),
    version: envelope.streamversion ?? 0,
    event,
    envelope,
  };
}

/** Checks cheaply for what would corrupt a view. Events from a store are valid, so full validation is left out. */
function isPlausible({ type, data }: DomainEvent): boolean {
  if (typeof (data as { orderId: unknown }).orderId !== 'string') return false;
  return (
    type !== 'OrderPlaced' ||
    (Array.isArray(data.lines) && typeof data.total === 'object' && typeof data.customerId === 'string')
  );
}
