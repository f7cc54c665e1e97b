import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import { encodeCommand } from '@tradewind/contracts/codec.ts';
import type { EnvelopeAttributes } from '@tradewind/messages/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';

/** Builds the broadcast that makes every replica drop this product from its cache. */
export function catalogueChangedMessage(
  productId: string,
  stamp: Omit<EnvelopeAttributes, 'partitionkey'>,
): OutgoingTask {
  const command = inventory.CatalogueChanged({ productIds: [productId] });
  return {
    exchange: inventory.CatalogueChanged.exchange.name,
    routingKey: '',
    envelope: encodeCommand(command, { ...stamp, partitionkey: productId }, streamName.product(productId)),
  };
}
