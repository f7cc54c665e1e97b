import { toDetail } from '@tradewind/contracts/fields.ts';
import { orderId } from '@tradewind/contracts/ids.ts';
import { payments } from '@tradewind/contracts/payments.ts';
import { aggregate, money, withLocalCommands, z, type Money } from 'tradewind';

const reference = z.string();
const refused = z.object({ status: z.literal('refused'), detail: z.string() });

/** The contract, with the commands by which the workers and the webhook report what the provider has said. */
export const paying = withLocalCommands(payments, {
  RecordCharge: z.object({
    orderId,
    amount: money,
    /** `closed`: a refund came first, so this order is never charged. */
    outcome: z.union([
      z.object({ status: z.literal('taken'), reference }),
      z.object({ status: z.enum(['declined', 'closed']) }),
    ]),
  }),
  RecordRefund: z.object({
    orderId,
    /** `nothing-taken`: no money was taken for this order, and none will be. */
    outcome: z.union([
      z.object({ status: z.literal('refunded'), amount: money, reference }),
      z.object({ status: z.literal('nothing-taken') }),
      refused,
    ]),
  }),
  RecordReturn: payments.ReturnPayment.definition.schema.extend({
    outcome: z.union([z.object({ status: z.literal('refunded'), reference: reference.optional() }), refused]),
  }),
});

/** The payment of one order. `barred`: the refund arrived before the charge, which is declined when it arrives. */
export type Payment =
  | { status: 'absent' }
  /** The payment was taken. `returns` has the refunded amount in minor units, by refund id. */
  | { status: 'taken'; amount: Money; reference: string; returns?: Record<string, number> }
  | { status: 'declined'; amount: Money }
  | { status: 'barred' }
  | { status: 'refunded'; amount: Money; reference?: string | undefined };

/** The amount of a refund without a charge, whose currency is unknown. XXX is ISO 4217's "no currency". */
const NO_MONEY: Money = { amount: 0, currency: 'XXX' };

/** Records each outcome once, whether a call, a callback or a refund has learned it first. */
export const payment = aggregate(paying, 'payment', {
  id: 'orderId',
  initial: { status: 'absent' } as Payment,
  // A reader that has parked an event of an order then also holds back the events of that order's refunds.
  correlatedBy: 'orderId',

  decide: {
    RecordCharge({ outcome, ...charge }, { status }) {
      if (status !== 'absent' && status !== 'barred') return [];
      if (status === 'barred' || outcome.status === 'closed')
        return payments.PaymentDeclined({ ...charge, reason: 'refunded-before-taken' });
      return outcome.status === 'taken'
        ? payments.PaymentTaken({ ...charge, providerReference: outcome.reference })
        : payments.PaymentDeclined({ ...charge, reason: 'card-declined' });
    },

    // The saga waits for an answer to its refund, so one that finds nothing taken refunds 0.
    RecordRefund({ orderId, outcome }, state) {
      if (state.status === 'declined')
        return payments.PaymentRefunded({ orderId, amount: { ...state.amount, amount: 0 } });
      if (!mayHoldMoney(state)) return [];
      switch (outcome.status) {
        case 'refunded': {
          const money = { orderId, amount: outcome.amount, providerReference: outcome.reference };
          // The provider may have a charge that is not recorded yet, since its answer was lost.
          return [
            ...(state.status === 'absent' ? [payments.PaymentTaken(money)] : []),
            payments.PaymentRefunded(money),
          ];
        }
        case 'nothing-taken':
          return state.status === 'absent'
            ? payments.PaymentRefunded({ orderId, amount: NO_MONEY })
            : payments.RefundFailed({ orderId, detail: 'The provider knows of no such charge.' });
        case 'refused':
          return payments.RefundFailed({ orderId, detail: toDetail(outcome.detail) });
      }
    },

    RecordReturn({ outcome, ...refund }, state) {
      if (state.status === 'taken' && state.returns?.[refund.refundId] !== undefined) return [];
      return outcome.status === 'refused'
        ? payments.PaymentReturnRefused({ ...refund, detail: toDetail(outcome.detail) })
        : payments.PaymentReturned({ ...refund, providerReference: outcome.reference });
    },
  },

  evolve: {
    PaymentTaken: (_, { amount, providerReference }) => ({ status: 'taken', amount, reference: providerReference }),
    PaymentDeclined: ({ status }, { amount }) =>
      status === 'barred' ? { status: 'refunded', amount: { ...amount, amount: 0 } } : { status: 'declined', amount },
    PaymentRefunded: ({ status }, { amount, providerReference }) =>
      status === 'absent' ? { status: 'barred' } : { status: 'refunded', amount, reference: providerReference },
    PaymentReturned: (state, { refundId, amount }) => withReturn(state, refundId, amount.amount),
    PaymentReturnRefused: (state, { refundId }) => withReturn(state, refundId, 0),
  },
});

/** Whether the provider may have the customer's money. It may also if nothing is recorded, since its answer can be lost. */
export function mayHoldMoney({ status }: Payment): boolean {
  return status === 'absent' || status === 'taken';
}

function withReturn(state: Payment, refundId: string, amount: number): Payment {
  return state.status === 'taken' ? { ...state, returns: { ...state.returns, [refundId]: amount } } : state;
}
