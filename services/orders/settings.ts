import { milliseconds } from '@tradewind/contracts/fields.ts';
import { settings } from 'tradewind';

export const ordersSettings = settings({
  PRICE_TTL_MS: milliseconds.default(60_000).describe('How long a cached price is used'),
});
