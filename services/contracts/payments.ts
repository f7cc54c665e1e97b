import { z } from 'zod';
import { contract } from '@tradewind/messages/contract.ts';
import { customerId, orderId, refundId } from './ids.ts';
import { money } from '@tradewind/messages/money.ts';

const repayment = z.strictObject({ refundId, orderId, amount: money });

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
    ReturnPayment: { schema: repayment, summary: 'Give back all or a part of what a confirmed order has paid.' },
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
    PaymentReturned: {
      schema: repayment.extend({ providerReference: z.string().max(100).optional() }),
      summary: 'The money of a refund went back. The provider is not asked for an amount of 0.',
    },
    PaymentReturnRefused: {
      schema: repayment.extend({ detail: z.string().max(500) }),
      summary: 'The provider refused this refund, and will never pay it.',
    },
  },
});
