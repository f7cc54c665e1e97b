import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import { encodeCommand } from '@tradewind/contracts/codec.ts';
import type { EnvelopeAttributes } from '@tradewind/messages/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { exchanges } from '@tradewind/contracts/topology.ts';

/** Makes every replica that caches products drop this one. */
export function catalogueChangedMessage(
  productId: string,
  stamp: Omit<EnvelopeAttributes, 'partitionkey'>,
): OutgoingTask {
  const command = { type: 'CatalogueChanged' as const, data: { productIds: [productId] } };
  return {
    exchange: exchanges.broadcast,
    routingKey: '',
    envelope: encodeCommand(command, { ...stamp, partitionkey: productId }, streamName.product(productId)),
  };
}
