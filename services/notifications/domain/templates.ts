import type { notifications } from '@tradewind/contracts/notifications.ts';
import { formatMoney, type DataOf } from 'tradewind';
import type { Notification } from './notification.ts';

type Outcome = DataOf<typeof notifications.NotifyCustomer>;
type Refund = DataOf<typeof notifications.NotifyRefund>;
/** A notification that has no time yet. */
export type Letter = Omit<Notification, 'at'>;

const cancelReasonTexts: Record<string, string> = {
  'requested-by-customer': ', as you asked',
  'credit-rejected': ': your credit does not cover it',
  'stock-rejected': ': some of it is out of stock',
  'payment-declined': ': your payment was declined',
  'step-timed-out': ': we could not complete it in time',
};

const templates: Record<Outcome['kind'], (about: Outcome) => Pick<Letter, 'subject' | 'text'>> = {
  'order-confirmed': ({ orderId, total }) => ({
    subject: `Your order ${orderId} is confirmed`,
    text: `Thank you. Your order ${orderId}${total ? ` over ${formatMoney(total)}` : ''} is paid and confirmed.`,
  }),
  'order-cancelled': ({ orderId, reason = '' }) => ({
    subject: `Your order ${orderId} was cancelled`,
    text:
      `Your order ${orderId} was cancelled${Object.hasOwn(cancelReasonTexts, reason) ? cancelReasonTexts[reason] : ''}. ` +
      'Whatever was reserved or paid for it is given back.',
  }),
};

/** Writes what the customer reads of an order's outcome. */
export function renderOutcome(about: Outcome): Letter {
  const { orderId, customerId, kind } = about;
  return { orderId, customerId, kind, ...templates[kind](about) };
}

export function renderRefund({ refundId, orderId, customerId, amount }: Refund): Letter {
  return {
    orderId,
    customerId,
    kind: 'order-refunded',
    refundId,
    subject: `A refund for your order ${orderId}`,
    text: `We have refunded ${formatMoney(amount)} of your order ${orderId}.`,
  };
}
