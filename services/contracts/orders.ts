import { z } from 'zod';
import { contract } from '@tradewind/messages/contract.ts';
import { customerId, orderId, productId, quantity, refundId } from './ids.ts';
import { money } from '@tradewind/messages/money.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { cancelReason, sagaEvents } from './saga-events.ts';

/** The largest total, in minor units, of an order in the first version. */
const RELEASED_MAX_AMOUNT = 9_000_000_000;

const line = z.strictObject({ productId, quantity, unitPrice: money });
const placedV1 = z
  .strictObject({
    orderId,
    customerId,
    paymentMethod: z.string().max(64),
    currency: z.string().regex(/^[A-Z]{3}$/),
    lines: z
      .array(z.strictObject({ productId, quantity, unitPrice: z.int().min(0) }))
      .min(1)
      .max(15),
  })
  .refine(({ lines }) => sum(lines) <= RELEASED_MAX_AMOUNT, 'the total is beyond the largest amount');

function sum(lines: { quantity: number; unitPrice: number }[]): number {
  return lines.reduce((total, each) => total + each.quantity * each.unitPrice, 0);
}

/** Upcasts `OrderPlaced`. Version 1 has plain amounts and one currency for all; version 2 has money, and the total. */
function toV2(old: z.infer<typeof placedV1>): z.infer<typeof placedV2> {
  const { currency, lines, ...rest } = old;
  return {
    ...rest,
    lines: lines.map((each) => ({ ...each, unitPrice: { amount: each.unitPrice, currency } })),
    total: { amount: sum(lines), currency },
  };
}

const placedV2 = z.strictObject({
  orderId,
  customerId,
  paymentMethod: z.string().max(64),
  lines: z.array(line).min(1).max(15),
  total: money,
});

const refund = z.strictObject({ refundId, orderId, customerId, amount: money });

export const orders = contract('orders', {
  events: {
    OrderPlaced: {
      type: 'tradewind.order.placed',
      ...versions(placedV1).next(placedV2, toV2),
      summary: 'A customer placed an order; the saga starts here.',
    },
    OrderConfirmed: {
      type: 'tradewind.order.confirmed',
      schema: z.strictObject({ orderId, customerId, total: money }),
      summary: 'Credit, stock and payment are all secured.',
    },
    OrderCancelled: {
      type: 'tradewind.order.cancelled',
      schema: z.strictObject({ orderId, customerId, reason: cancelReason, detail: z.string().max(500).optional() }),
      summary: 'The order will not be fulfilled; what was reserved or paid is given back.',
    },
    RefundRequested: {
      schema: refund.extend({
        lines: z.array(line).min(1).max(15),
        restock: z.boolean(),
        reason: z.string().max(400).optional(),
        by: z.string(),
      }),
      summary: 'An operator refunds these units of a confirmed order; the saga of the refund starts here.',
    },
    OrderRefunded: { schema: refund, summary: 'The money of a refund is back with the customer.' },
    RefundRejected: {
      schema: refund.extend({ detail: z.string().max(500) }),
      summary: 'No money went back, and why. The units can be refunded again.',
    },
    ...sagaEvents,
  },
});
