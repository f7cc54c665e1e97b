import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { toStorableText } from './summary.ts';

/** Returns who caused an event: `customer:ID`, `operator:NAME`, or else the service that decided, `service:NAME`. */
export function findActor(event: DomainEvent, envelope: Pick<Envelope, 'source'>): string {
  switch (event.type) {
    case 'OrderPlaced':
      return `customer:${event.data.customerId}`;
    case 'OrderCancelled':
      return event.data.reason === 'requested-by-customer'
        ? `customer:${event.data.customerId}`
        : serviceActor(envelope);
    case 'SagaResumed':
    case 'RefundRequested':
      return toActor(toStorableText(event.data.by));
    default:
      return serviceActor(envelope);
  }
}

function toActor(by: string): string {
  return by.includes(':') ? by : `operator:${by}`;
}

function serviceActor({ source }: Pick<Envelope, 'source'>): string {
  return `service:${source.slice(source.lastIndexOf('/') + 1)}`;
}
