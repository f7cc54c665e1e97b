import { notifications, notificationsQueue, refundNotificationsQueue } from '@tradewind/contracts/notifications.ts';
import { worker, type PartContext, type Port } from 'tradewind';
import { keyOf } from './domain/notification.ts';
import { renderOutcome, renderRefund, type Letter } from './domain/templates.ts';
import type { Sender } from './sender.ts';

/** Declares the workers that tell customers of their orders. Each has a queue on the topic exchange. */
export function notifyingWorkers(sender: Port<Sender> | undefined) {
  const options = { uses: sender ? [sender] : [], retries: { attempts: 8 } };

  async function tell(letter: Letter, { use, runtime }: Pick<PartContext, 'use' | 'runtime'>) {
    const { customerId, orderId, subject, text } = letter;
    if (sender) await use(sender).send({ key: keyOf(letter), customerId, orderId, subject, text });
    return notifications.CustomerNotified({ ...letter, at: new Date(runtime.clock.now()).toISOString() });
  }

  return [
    worker(notifications.NotifyCustomer, {
      ...options,
      queue: { name: notificationsQueue, patterns: ['order.confirmed.*', 'order.cancelled.*'] },
      run: (outcome, context) => tell(renderOutcome(outcome), context),
    }),
    worker(notifications.NotifyRefund, {
      ...options,
      queue: { name: refundNotificationsQueue, patterns: ['order.refunded.*'] },
      run: (refund, context) => tell(renderRefund(refund), context),
    }),
  ] as const;
}
