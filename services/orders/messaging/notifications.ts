import { decodeEvent, decodeEventName, encodeCommand, newAttributes } from '@tradewind/contracts/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import { part, type NewEvent, type PartContext } from 'tradewind';
import type { OutgoingTask } from 'tradewind/event-store/port.ts';
import { notifyCustomerMessages } from '../domain/notify-customer.ts';

/** Notifies a customer in the commit that confirms, cancels or refunds their order, whichever part makes that commit. */
export const notifier = part({
  sends: [notifications.NotifyCustomer, notifications.NotifyRefund],
  create: (context) => ({
    allowsSharedCommits: true,
    aroundAppend: (append) => (writes, effects) => {
      const tasks = writes.flatMap(({ events }) => events.flatMap((event) => notificationsOf(event, context)));
      return append(writes, tasks.length > 0 ? { ...effects, tasks: [...(effects?.tasks ?? []), ...tasks] } : effects);
    },
    // The log does not show whether the notification of a recovered event was sent.
    recovery: { implied: (event) => ({ tasks: notificationsOf(event, context) }) },
  }),
});

function notificationsOf(event: NewEvent, context: PartContext): OutgoingTask[] {
  const name = decodeEventName(event);
  if (name !== 'OrderConfirmed' && name !== 'OrderCancelled' && name !== 'OrderRefunded') return [];
  const { causationid, traceparent } = event;
  const outcome = decodeEvent<typeof name>(event);
  const { orderId } = outcome.data;
  const lineage = { correlationid: orderId, causationid, ...(traceparent !== undefined && { traceparent }) };
  return notifyCustomerMessages([outcome]).map(({ id, routingKey, command }) => ({
    exchange: notifications[command.type].exchange.name,
    routingKey,
    envelope: encodeCommand(command, newAttributes(context, orderId, lineage, id), streamName.order(orderId)),
  }));
}
