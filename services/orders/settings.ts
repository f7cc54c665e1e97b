import { count } from '@tradewind/chassis/config.ts';
import { settings } from 'tradewind';

export const ordersSettings = settings({
  PRICE_TTL_MS: count.default(60_000).describe('How long a cached price is used'),
});
