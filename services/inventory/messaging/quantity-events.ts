import type { PartsOf } from '@tradewind/event-store/relay/publish.ts';
import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import { wireType } from '@tradewind/messages/codec.ts';
import { eventDefinitions, type EventName } from '@tradewind/contracts/catalogue.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { streamName } from '@tradewind/contracts/ids.ts';

/** Maps each event of a reservation to the event that is derived for each of its lines. */
const BY_LINE: Partial<Record<EventName, 'QuantityReserved' | 'QuantityReleased' | 'QuantitySold'>> = {
  StockReserved: 'QuantityReserved',
  StockReleased: 'QuantityReleased',
  StockSold: 'QuantitySold',
};

/**
 * Derives an event for each line of a reservation, for consumers that read the log by product.
 * @param wanted whether to derive them; if undefined, the `parts` mark of each stored event decides
 */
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
  delete whole.streamversion; // A derived event has no position in a stream.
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
