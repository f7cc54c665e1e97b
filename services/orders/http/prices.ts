import { inventory } from '@tradewind/contracts/inventory.ts';
import { part } from 'tradewind';
import { startPriceInvalidation } from '../messaging/price-invalidation.ts';
import { ordersSettings } from '../settings.ts';
import { PriceCache } from './price-cache.ts';

/** Timeout of a request for prices. */
const PRICE_TIMEOUT_MS = 4_000;

/** The prices of inventory, in a cache that a broadcast invalidates. */
export const prices = part({
  uses: [ordersSettings],
  calls: [{ service: 'inventory' }],
  handles: [inventory.CatalogueChanged],
  create({ http, tasks, runtime, use }) {
    if (!http) throw new Error('orders needs the address of inventory');
    const limits = { ttlMs: use(ordersSettings).PRICE_TTL_MS, timeoutMs: PRICE_TIMEOUT_MS };
    const cache = new PriceCache({ http, clock: runtime.clock }, limits);
    return { value: cache, start: async () => [await startPriceInvalidation(tasks, cache, runtime)] };
  },
});
