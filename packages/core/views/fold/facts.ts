import type { EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { formatPrincipal } from '@tradewind/messages/principal.ts';
import type { ViewedEvent } from '../definition.ts';

/** Reads from an envelope what the handlers of views and projections get besides the event's data. */
export function factsOf({ service, type }: Pick<EventType, 'service' | 'type'>, envelope: Envelope): ViewedEvent {
  return {
    service,
    type,
    stream: envelope.subject,
    version: envelope.streamversion ?? 1,
    time: envelope.time,
    by: formatPrincipal(envelope),
    id: envelope.id,
    causationId: envelope.causationid,
    wireType: envelope.type,
  };
}
