import { decodeCommand } from '@tradewind/contracts/codec.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import type { PartContext } from 'tradewind';
import type { Consumer, Tasks } from 'tradewind/tasks/port.ts';
import type { PriceCache } from '../http/price-cache.ts';

/** Invalidates changed prices. Each replica has a queue of its own for the broadcast. */
export async function startPriceInvalidation(
  tasks: Tasks,
  prices: Pick<PriceCache, 'invalidate'>,
  { random }: PartContext['runtime'],
): Promise<Consumer> {
  const { exchange } = inventory.CatalogueChanged;
  const queue = `orders.catalogue.${random.id()}`;
  await tasks.declare({
    exchanges: [exchange],
    queues: [{ name: queue, temporary: true }],
    bindings: [{ exchange: exchange.name, queue, pattern: '' }],
  });
  return tasks.consume(queue, { prefetch: 10 }, async ({ envelope }) => {
    prices.invalidate(decodeCommand<'CatalogueChanged'>(envelope).data.productIds);
    return { type: 'done' };
  });
}
