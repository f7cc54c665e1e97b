import type { PartsOf } from '@tradewind/event-store/relay/publish.ts';
import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import { wireType } from '@tradewind/messages/codec.ts';
import { eventDefinitions, type EventName } from '@tradewind/contracts/catalogue.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { streamName } from '@tradewind/contracts/ids.ts';

/** The event of a line, by that of the order's reservation. */
const BY_LINE: Partial<Record<EventName, 'QuantityReserved' | 'QuantityReleased' | 'QuantitySold'>> = {
  StockReserved: 'QuantityReserved',
  StockReleased: 'QuantityReleased',
  StockSold: 'QuantitySold',
};

/** Makes an event for each line of a reservation, for those who read the log by product. @param wanted undefined: where the store says so */
export function quantityEventMaker(wanted: boolean | undefined): PartsOf {
  return ({ envelope, parts }) => {
    if (parts === 'stored' || !(wanted ?? parts === 'made')) return [];
    const name = decodeEventName(envelope);
    const byLine = name && BY_LINE[name];
    return byLine ? eventsByLine(envelope, byLine) : [];
  };
}

function eventsByLine(envelope: Envelope, name: 'QuantityReserved' | 'QuantityReleased' | 'QuantitySold'): Envelope[] {
  const whole = { ...envelope };
  delete whole.streamversion; // a part has no place in a stream
  const { orderId, lines } = decodeEvent<'StockReserved' | 'StockReleased' | 'StockSold'>(envelope).data;
  return lines.map(({ productId, quantity }, line) => ({
    ...whole,
    id: `${envelope.id}-${line + 1}`,
    type: wireType(eventDefinitions[name]),
    subject: streamName.product(productId),
    partitionkey: productId,
    data: { productId, orderId, quantity },
  }));
}
