import { z } from 'zod';
import { contract } from '@tradewind/messages/contract.ts';
import { customerId, orderId } from './ids.ts';
import { money } from '@tradewind/messages/money.ts';

export const payments = contract('payments', {
  commands: {
    TakePayment: {
      type: 'tradewind.payment.take',
      schema: z.strictObject({ orderId, customerId, amount: money, paymentMethod: z.string().max(64) }),
      summary: 'Charge the order.',
    },
    RefundPayment: {
      type: 'tradewind.payment.refund',
      schema: z.strictObject({ orderId }),
      summary: 'Give back what was taken, or bar a late charge.',
    },
  },
  events: {
    PaymentTaken: {
      type: 'tradewind.payment.taken',
      schema: z.strictObject({ orderId, amount: money, providerReference: z.string().max(100) }),
      summary: 'The provider took the money, under this reference.',
    },
    PaymentDeclined: {
      type: 'tradewind.payment.declined',
      schema: z.strictObject({ orderId, amount: money, reason: z.enum(['card-declined', 'refunded-before-taken']) }),
      summary: 'The money was not taken, and why.',
    },
    PaymentRefunded: {
      type: 'tradewind.payment.refunded',
      schema: z.strictObject({ orderId, amount: money, providerReference: z.string().max(100).optional() }),
      summary: 'The money went back; amount 0 marks a refund that found nothing taken, and bars a late charge.',
    },
    RefundFailed: {
      type: 'tradewind.payment.refund-failed',
      schema: z.strictObject({ orderId, detail: z.string().max(500) }),
      summary: 'The provider refused the refund permanently: the compensation has failed.',
    },
  },
});
