import type { Logger } from '@tradewind/chassis/logger.ts';
import { taskHandler } from '@tradewind/contracts/tasks/handler.ts';
import type { Consumer, Tasks } from '@tradewind/tasks/port.ts';
import type { PriceCache } from '../http/price-cache.ts';

/** Invalidates changed prices. Each replica has a queue of its own for the broadcast. */
export function startPriceInvalidation(
  tasks: Tasks,
  queue: string,
  prices: Pick<PriceCache, 'invalidate'>,
  logger: Logger,
): Promise<Consumer> {
  return tasks.consume(
    queue,
    { prefetch: 10 },
    taskHandler<'CatalogueChanged'>(async ({ data }) => {
      prices.invalidate(data.productIds);
    }, logger),
  );
}
