import { newAttributes, type Sender } from '@tradewind/contracts/codec.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import type { StreamWrite } from 'tradewind/event-store/port.ts';
import { encode } from 'tradewind/messages/codec.ts';
import { keyOf, streamOf, type Notification } from './domain/notification.ts';

/** Builds the writes that store notifications where the workers do, and send nothing. */
export function toUnsentWrites(service: Sender, all: Notification[]): StreamWrite[] {
  return [...Map.groupBy(all, streamOf)].map(([stream, own]) => ({
    stream,
    expected: 'any',
    events: own.map((each) => {
      const lineage = { correlationid: each.orderId, causationid: keyOf(each) };
      return encode(notifications.CustomerNotified.definition, each, newAttributes(service, each.orderId, lineage));
    }),
  }));
}
