import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { decodeCommand } from '@tradewind/contracts/codec.ts';
import { notifications, notificationsQueue, refundNotificationsQueue } from '@tradewind/contracts/notifications.ts';
import { commandHandler } from '@tradewind/tasks/command-handler.ts';
import type { Consumer, Tasks } from '@tradewind/tasks/port.ts';
import { Counter } from 'prom-client';
import { renderNotification, renderRefund } from '../domain/templates.ts';
import type { NotificationModel } from '../model/port.ts';
import type { Sender } from '../sender.ts';

interface Parts extends ServiceRuntime {
  tasks: Tasks;
  model: NotificationModel;
  sender: Sender | undefined;
}

export const queues = [
  {
    name: notificationsQueue,
    command: notifications.NotifyCustomer,
    patterns: ['order.confirmed.*', 'order.cancelled.*'],
  },
  { name: refundNotificationsQueue, command: notifications.NotifyRefund, patterns: ['order.refunded.*'] },
];

/** Stores each notification once for an order and kind, however often its message is delivered. */
export function consumeNotifications(
  { tasks, model, sender, clock, logger, metrics, tracer }: Parts,
  prefetch: number,
): Promise<Consumer[]> {
  const told = new Counter({
    name: 'tradewind_notifications_total',
    help: 'Notifications asked for, by kind and by whether they were new.',
    labelNames: ['kind', 'news'],
    registers: [metrics],
  });
  const handler = commandHandler(
    decodeCommand<'NotifyCustomer' | 'NotifyRefund'>,
    async ({ type, data }, envelope) => {
      const { orderId, customerId } = data;
      const content =
        type === 'NotifyRefund' ? renderRefund(data) : { kind: data.kind, ...renderNotification(data, envelope) };
      const kind = type === 'NotifyRefund' ? 'order-refunded' : data.kind;
      const first = await model.keep({ orderId, customerId, ...content, at: clock.now() });
      told.inc({ kind, news: first ? 'yes' : 'no' });
      // A notification that is already stored is still sent, since its first attempt may have ended between storing and
      // sending.
      const { subject, text } = content;
      await sender?.send({ key: `${orderId}:${content.kind}`, customerId, orderId, subject, text });
    },
    logger,
    { tracer, system: tasks.features.adapter },
  );
  return Promise.all(queues.map(({ name }) => tasks.consume(name, { prefetch }, handler)));
}
