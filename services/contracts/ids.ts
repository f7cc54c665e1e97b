import { id } from '@tradewind/messages/id.ts';
import { z } from 'zod';

export const orderId = id.meta({ description: 'Order id.' });
export const customerId = id.meta({ description: 'Customer id.' });
export const productId = id.meta({ description: 'Product id.' });

/** The schema of a refund's id. It has a tilde, which no order's id has, so the two never collide. */
export const refundId = z
  .string()
  .regex(/^[A-Za-z0-9_-][A-Za-z0-9_.-]{0,63}~[1-9][0-9]{0,8}$/)
  .meta({ description: "Refund id: the order's id, a tilde, and the number of the refund in that order." });

export function toRefundId(order: string, number: number): string {
  return `${order}~${number}`;
}

export function splitRefundId(refund: string): { orderId: string; number: number } {
  const [order = '', number] = refund.split('~');
  return { orderId: order, number: Number(number) };
}

/** The schema of the number of units of one product in one order. */
export const quantity = z.int().min(1).max(10_000);

/** Most units of one product in one delivery of stock. */
export const MAX_STOCK_RECEIPT = 1_000_000;

/** Names of the streams: writers, readers of the log and the ledger share them. */
export const streamName = {
  order: (order: string) => `order-${order}`,
  saga: (order: string) => `saga-${order}`,
  refunds: (order: string) => `refunds-${order}`,
  customer: (customer: string) => `customer-${customer}`,
  product: (product: string) => `product-${product}`,
  reservation: (order: string) => `reservation-${order}`,
  payment: (order: string) => `payment-${order}`,
} as const;
