import type { OrderEvent, RefundEvent } from '@tradewind/contracts/catalogue.ts';
import { decodeEvent } from '@tradewind/contracts/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { evolveRefunds } from '../domain/refund.ts';

/**
 * Reads an order with its refunds, as the store holds them now. All refunds of an order are one stream, so an append at
 * `expected` fails if another refund has claimed units meanwhile.
 */
export async function loadRefunds(store: EventStore, orderId: string) {
  const stream = streamName.refunds(orderId);
  const streams = await store.load([{ stream: streamName.order(orderId) }, { stream }]);
  const events = streams
    .flatMap((each) => each.events)
    .map((each) => decodeEvent<(OrderEvent | RefundEvent)['type']>(each));
  return { order: events.reduce(evolveRefunds, undefined), stream, expected: streams[1]?.version ?? 0 };
}
