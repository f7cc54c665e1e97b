import { count } from '@tradewind/chassis/config.ts';
import { settings, z } from 'tradewind';

export const ordersSettings = settings({
  PRICE_TTL_MS: count.default(60_000).describe('How long a cached price is used'),
  CUSTOMER_ORDER_IDS: z
    .enum(['uuid', 'any'])
    .default('uuid')
    .describe(
      'The `orderId` that a customer may choose: a random UUID, or any id, such as `cart-42`. Operators may always choose any. All customers share one space of ids, so with `any` a customer can learn from a 409 which ids exist, and can take an id before its owner or an import uses it. Choose `any` only if you trust every client',
    ),
  ORDER_LOCATION: z
    .enum(['plain', 'versioned'])
    .default('plain')
    .describe(
      'The `Location` of a placed or cancelled order: `/orders/ID`, or `/orders/ID?minVersion=N` as in 0.2.0. Choose `versioned` while an order-history or orders of 0.2.0 still runs, or an order-history without `ORDERS_URL`. It breaks clients that take the id from the end of `Location`',
    ),
});
