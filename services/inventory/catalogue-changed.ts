import { encodeCommand, newAttributes, type Sender } from '@tradewind/contracts/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import type { Lineage } from 'tradewind';
import type { OutgoingTask } from 'tradewind/event-store/port.ts';
import type { ProductEvent } from './domain/product.ts';

/** Builds the broadcast that makes every replica drop a product from its cache, if the event sets its name or price. */
export function broadcastsOf({ type, data }: ProductEvent, sender: Sender, lineage: Lineage): OutgoingTask[] {
  if (type !== 'ProductRegistered' && type !== 'ProductChanged') return [];
  const { productId } = data;
  const command = inventory.CatalogueChanged({ productIds: [productId] });
  const envelope = encodeCommand(command, newAttributes(sender, productId, lineage), streamName.product(productId));
  return [{ exchange: inventory.CatalogueChanged.exchange.name, routingKey: '', envelope }];
}
