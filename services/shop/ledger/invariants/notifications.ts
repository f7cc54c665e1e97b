import { commandDefinitions, type CommandOf } from '@tradewind/contracts/catalogue.ts';
import { notificationsQueue, refundNotificationsQueue } from '@tradewind/contracts/notifications.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { tasksErrors, type QueueDepth } from '@tradewind/tasks/port.ts';
import type { AuditContext } from '@tradewind/upkeep/ledger/audit.ts';
import type { StateTable } from '@tradewind/upkeep/ledger/tables.ts';
import type { OrderInvariant } from '../order-invariant.ts';
import type { LedgerOrder } from '../orders.ts';

const DEAD_LETTERS = 10_000;

/** The notifications that are still on their way: in an outbox, in a queue, or dead letters. */
export class WaitingNotifications {
  readonly #tasks: AuditContext['tasks'];
  /** The ids of orders and refunds whose notification is in an outbox, or is a dead letter. */
  readonly #ids: StateTable<true>;
  readonly #busyQueues = new Set<string>();

  constructor(context: AuditContext) {
    this.#tasks = context.tasks;
    this.#ids = context.table();
  }

  note({ type, data }: Envelope): void {
    if (type.startsWith(`${commandDefinitions.NotifyRefund.type}.`))
      this.#ids.set((data as CommandOf<'NotifyRefund'>['data']).refundId, true);
    if (type.startsWith(`${commandDefinitions.NotifyCustomer.type}.`))
      this.#ids.set((data as CommandOf<'NotifyCustomer'>['data']).orderId, true);
  }

  /** Notes each queue's dead letters, whatever its depth says, since that may be some seconds old. */
  async readQueues(): Promise<void> {
    for (const depth of await this.#tasks.depths()) {
      if (depth.queue !== notificationsQueue && depth.queue !== refundNotificationsQueue) continue;
      if (countWaiting(depth) > 0) this.#busyQueues.add(depth.queue);
      for (const { envelope } of await this.#tasks.deadLetters(depth.queue, DEAD_LETTERS)) this.note(envelope);
    }
  }

  /** Whether the notification of an order or a refund may still come through this queue. */
  mayCome(queue: string, id: string): boolean {
    return this.#busyQueues.has(queue) || this.#ids.get(id) === true;
  }
}

/**
 * Checks that each order's customer got exactly one notification, with the order's real outcome. Notifications of
 * refunds are checked by the invariant on refunds.
 */
export function notificationsMatch(waiting: WaitingNotifications): OrderInvariant {
  return {
    name: 'notifications-match',
    kind: 'settled',
    says: 'each outcome was notified once, and nothing else was',
    of: 'orders',
    judge(order, report) {
      if (!order.stored) return;
      const wrong = findProblem(order, waiting.mayCome(notificationsQueue, report.orderId));
      report.count(wrong === 'in flight' ? 'inFlight' : 'judged');
      if (wrong && wrong !== 'in flight') report.breach(wrong);
    },
  };
}

function countWaiting({ queue, ready, unsettled, retrying }: QueueDepth): number {
  if (ready === null || unsettled === null || retrying === null)
    throw tasksErrors.error('tasks-unavailable', `${queue} has no leader: how many messages wait in it is unknown`);
  return ready + unsettled + retrying;
}

function findProblem(
  { outcome, seen: { toldConfirmed = 0, toldCancelled = 0 } }: LedgerOrder,
  mayCome: boolean,
): string | undefined {
  if (Math.max(toldConfirmed, toldCancelled) > 1) return 'was notified of the same more than once';
  if (!outcome) return 'in flight';
  const [right, wrong] = outcome === 'confirmed' ? [toldConfirmed, toldCancelled] : [toldCancelled, toldConfirmed];
  if (wrong > 0) return `is ${outcome}, but the customer was told otherwise`;
  if (right === 1) return undefined;
  return mayCome ? 'in flight' : `is ${outcome}, but the customer was not told`;
}
