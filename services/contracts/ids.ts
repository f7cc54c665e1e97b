import { id } from '@tradewind/messages/id.ts';
import { z } from 'zod';

export const orderId = id.meta({ description: 'Order id.' });
export const customerId = id.meta({ description: 'Customer id.' });
export const productId = id.meta({ description: 'Product id.' });

/** Units of one product in one order. */
export const quantity = z.int().min(1).max(10_000);

/** Most units of one product in one delivery of stock. */
export const MAX_STOCK_RECEIPT = 1_000_000;

/** Names of the streams: writers, readers of the log and the ledger share them. */
export const streamName = {
  order: (order: string) => `order-${order}`,
  saga: (order: string) => `saga-${order}`,
  customer: (customer: string) => `customer-${customer}`,
  product: (product: string) => `product-${product}`,
  reservation: (order: string) => `reservation-${order}`,
  payment: (order: string) => `payment-${order}`,
} as const;
