import { commandDefinitions, type CommandOf } from '@tradewind/contracts/catalogue.ts';
import { toRefundId } from '@tradewind/contracts/ids.ts';
import { notificationsQueue } from '@tradewind/contracts/notifications.ts';
import type { Finding } from '@tradewind/ledger/audit.ts';
import { Breaches } from '@tradewind/ledger/breaches.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { tasksErrors, type QueueDepth } from '@tradewind/tasks/port.ts';
import type { LedgerOrder } from '../orders.ts';
import type { Reading } from '../reading.ts';

const DEAD_LETTERS = 10_000;
const counters = { 'order-confirmed': 'toldConfirmed', 'order-cancelled': 'toldCancelled' } as const;

/** Records a notification that is still in an outbox, or is a dead letter. */
export function noteWaiting({ orders, refunds }: Pick<Reading, 'orders' | 'refunds'>, message: Envelope): void {
  if (message.type.startsWith(`${commandDefinitions.NotifyRefund.type}.`)) {
    const { refundId } = message.data as CommandOf<'NotifyRefund'>['data'];
    refunds.update(refundId, Date.parse(message.time), (refund) => void (refund.notificationWaits = true));
  }
  if (!message.type.startsWith(`${commandDefinitions.NotifyCustomer.type}.`)) return;
  const { orderId } = message.data as CommandOf<'NotifyCustomer'>['data'];
  orders.update(orderId, (order) => void (order.notificationWaits = true));
}

/**
 * Checks that each customer got one notification with the order's outcome, and no other. Those of refunds are counted
 * for their own invariant.
 */
export async function notificationsMatch(reading: Reading): Promise<Finding> {
  const { notifications, orders, effects, refunds } = reading;
  const queued = await readQueue(reading, notificationsQueue);
  for await (const { orderId, kind, at } of notifications.rows()) {
    effects.look(orderId, 'the notifications', () => at);
    if (kind === 'order-confirmed' || kind === 'order-cancelled')
      orders.update(orderId, (order) => void (order[counters[kind]] = (order[counters[kind]] ?? 0) + 1));
    else
      refunds.update(toRefundId(orderId, Number(kind.split('~')[1])), at, ({ done }) => void (done.notifications += 1));
  }
  const tally = { breaches: new Breaches(), judged: 0, of: 'orders', inFlight: 0 };
  for (const [id, order] of orders.all()) {
    const wrong = findProblem(order, queued > 0 || order.notificationWaits === true);
    tally[wrong === 'in flight' ? 'inFlight' : 'judged'] += 1;
    if (wrong && wrong !== 'in flight') tally.breaches.add(id, wrong);
  }
  const says = 'each outcome was notified once, and nothing else was';
  return { name: 'notifications-match', kind: 'settled', says, ...tally };
}

/**
 * Records a queue's dead letters, whatever its depth says, since that may be some seconds old.
 * @returns how many messages wait
 */
export async function readQueue(reading: Reading, name: string): Promise<number> {
  const { tasks } = reading.context;
  const queue = (await tasks.depths()).find((each) => each.queue === name);
  if (!queue) return 0;
  const queued = countWaiting(queue);
  for (const { envelope } of await tasks.deadLetters(name, DEAD_LETTERS)) noteWaiting(reading, envelope);
  return queued;
}

function countWaiting({ queue, ready, unsettled, retrying }: QueueDepth): number {
  if (ready === null || unsettled === null || retrying === null)
    throw tasksErrors.error('tasks-unavailable', `${queue} has no leader: how many messages wait in it is unknown`);
  return ready + unsettled + retrying;
}

function findProblem(
  { outcome, toldConfirmed = 0, toldCancelled = 0 }: LedgerOrder,
  mayCome: boolean,
): string | undefined {
  if (Math.max(toldConfirmed, toldCancelled) > 1) return 'was notified of the same more than once';
  if (!outcome) return 'in flight';
  const [right, wrong] = outcome === 'confirmed' ? [toldConfirmed, toldCancelled] : [toldCancelled, toldConfirmed];
  if (wrong > 0) return `is ${outcome}, but the customer was told otherwise`;
  if (right === 1) return undefined;
  return mayCome ? 'in flight' : `is ${outcome}, but the customer was not told`;
}
