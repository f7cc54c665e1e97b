import { splitRefundId } from '@tradewind/contracts/ids.ts';
import { formatMoney } from '@tradewind/messages/format-money.ts';
import type { Principal } from '@tradewind/messages/envelope.ts';
import type { Notification, NotifyCustomer, NotifyRefund } from './notification.ts';

export interface NotificationText {
  subject: string;
  text: string;
}

const cancelReasonTexts: Record<string, string> = {
  'requested-by-customer': ', as you asked',
  'credit-rejected': ': your credit does not cover it',
  'stock-rejected': ': some of it is out of stock',
  'payment-declined': ': your payment was declined',
  'step-timed-out': ': we could not complete it in time',
};

const templates: Record<NotifyCustomer['kind'], (about: NotifyCustomer) => NotificationText> = {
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

/**
 * Renders the subject and text that the customer reads.
 * @param by the principal who caused the notification. A stored command may have the reason `requested-by-customer` even if
 * shop staff cancelled, so that reason is shown only if `by` is a customer.
 */
export function renderNotification(about: NotifyCustomer, by: Partial<Principal> = {}): NotificationText {
  const isDoubtful = about.reason === 'requested-by-customer' && by.authtype !== 'app_user';
  return templates[about.kind](isDoubtful ? { ...about, reason: '' } : about);
}

export function renderRefund({
  refundId,
  orderId,
  amount,
}: NotifyRefund): NotificationText & Pick<Notification, 'kind'> {
  return {
    kind: `order-refunded~${splitRefundId(refundId).number}`,
    subject: `A refund for your order ${orderId}`,
    text: `We have refunded ${formatMoney(amount)} of your order ${orderId}.`,
  };
}
