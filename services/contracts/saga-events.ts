import { z } from 'zod';
import { customerId, orderId, productId, quantity } from './ids.ts';
import { money } from '@tradewind/messages/money.ts';

export const cancelReason = z.enum([
  'requested-by-customer',
  'credit-rejected',
  'stock-rejected',
  'payment-declined',
  'step-timed-out',
]);

/** The steps of the order saga, in the order in which it runs them. */
export const sagaStep = z.enum(['reserve-credit', 'reserve-stock', 'take-payment', 'use-credit', 'sell-stock']);
export const compensationStep = z.enum(['refund-payment', 'release-stock', 'release-credit']);
const anyStep = z.union([sagaStep, compensationStep]);
export const everyStep = [...sagaStep.options, ...compensationStep.options];

/** The progress of the order saga, stored in the database of orders and published to `tradewind.orders`. */
export const sagaEvents = {
  SagaStarted: {
    type: 'tradewind.saga.started',
    schema: z.strictObject({
      orderId,
      customerId,
      paymentMethod: z.string().max(64),
      total: money,
      lines: z.array(z.strictObject({ productId, quantity })).min(1).max(15),
    }),
    summary: 'The saga has started and sends the command of its first step.',
  },
  SagaStepDone: {
    type: 'tradewind.saga.step-done',
    schema: z.strictObject({ orderId, step: anyStep }),
    summary: 'A service reported that a step, or a compensation, is done.',
  },
  SagaStepResent: {
    type: 'tradewind.saga.step-resent',
    schema: z.strictObject({ orderId, step: anyStep, attempt: z.int().min(2) }),
    summary: 'No answer came in time, and the same command was sent again under the same id.',
  },
  SagaCompensating: {
    type: 'tradewind.saga.compensating',
    schema: z.strictObject({ orderId, reason: cancelReason, steps: z.array(compensationStep) }),
    summary: 'The order will not be fulfilled; these compensations follow, in this order.',
  },
  SagaParked: {
    type: 'tradewind.saga.parked',
    schema: z.strictObject({ orderId, step: anyStep, detail: z.string().max(500) }),
    summary:
      'A compensation failed permanently (`compensation-failed`): somebody must fix the cause, then resume the saga.',
  },
  SagaResumed: {
    type: 'tradewind.saga.resumed',
    schema: z.strictObject({ orderId, step: anyStep, by: z.string().max(64) }),
    summary: 'A saga whose compensation had failed was resumed.',
  },
  SagaEnded: {
    type: 'tradewind.saga.ended',
    schema: z.strictObject({ orderId, outcome: z.enum(['confirmed', 'cancelled']) }),
    summary: 'Nothing is left to do for this order.',
  },
};
