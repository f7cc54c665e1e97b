import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { splitRefundId } from '@tradewind/contracts/ids.ts';
import { refundNotificationsQueue } from '@tradewind/contracts/notifications.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { AuditContext } from '@tradewind/upkeep/ledger/audit.ts';
import type { StateTable } from '@tradewind/upkeep/ledger/tables.ts';
import { addDigests, digestLines } from '../lines-digest.ts';
import type { OrderInvariant } from '../order-invariant.ts';
import type { LedgerOrder, LedgerOrders, LedgerRefund, RefundEffects } from '../orders.ts';
import type { WaitingNotifications } from './notifications.ts';

const NOTHING: RefundEffects = { payment: 0, book: 0, credit: 0, stock: 0, notifications: 0 };

/**
 * Checks that a paid refund did what it asked for, once, in every service and at the provider, and that a rejected one
 * did nothing. A refund is kept in the state of its order.
 */
export class LedgerRefunds {
  readonly #orders: LedgerOrders;
  readonly #context: AuditContext;
  /** The customers with revolving credit, which is free before any refund. */
  readonly #revolving: StateTable<true>;

  constructor(orders: LedgerOrders, context: AuditContext) {
    this.#orders = orders;
    this.#context = context;
    this.#revolving = context.keep('revolving');
  }

  take(event: DomainEvent, { time }: Envelope): void {
    if (event.type === 'RevolvingCreditGranted') this.#revolving.set(event.data.customerId, true);
    if (!('refundId' in event.data)) return;
    const { refundId } = event.data;
    this.#orders.update(splitRefundId(refundId).orderId, (order) =>
      evolve(((order.refunds ??= {})[refundId] ??= newRefund(Date.parse(time))), event),
    );
  }

  addUp(waiting: WaitingNotifications, hasBook: boolean): OrderInvariant {
    return {
      name: 'refunds-add-up',
      kind: 'settled',
      says: 'each refund gave back its money, credit and stock once, and no more than was paid',
      of: 'refunds',
      judge: (order, report) => {
        let returned = 0;
        for (const [id, refund] of refundsOf(order)) {
          const isInFlight = this.#isInFlight(id, refund, waiting.mayCome(refundNotificationsQueue, id));
          report.count(isInFlight ? 'inFlight' : 'judged');
          if (isInFlight) continue;
          const problem = this.#findProblem(refund, hasBook) ?? findExcess(order, (returned += refund.done.payment));
          if (problem) report.breach(problem, id);
        }
      },
    };
  }

  /**
   * Whether a refund is still in flight. Recent effects without a request count as in flight, since the refund may have
   * been requested after the store of orders was read.
   */
  #isInFlight(id: string, { asked, done, outcomes, at }: LedgerRefund, mayBeNotified: boolean): boolean {
    if (!asked) return !this.#context.predatesCheck(at);
    if (this.#context.sagaProgress(id) !== 'ended') return true;
    return outcomes[0] === 'OrderRefunded' && done.notifications === 0 && mayBeNotified;
  }

  #findProblem({ asked, done, outcomes }: LedgerRefund, hasBook: boolean): string | undefined {
    if (!asked) return 'has effects, but was never requested';
    if (outcomes.length !== 1) return `its saga has ended, and it has ${outcomes.length} outcomes`;
    const credit = this.#revolving.get(asked.customerId) ? 0 : asked.credit;
    const due = outcomes[0] === 'OrderRefunded' ? { ...asked, credit, book: hasBook ? asked.book : 0 } : NOTHING;
    if (done.stock !== due.stock) return 'the stock that came back is not what it refunded';
    const wrong = (['payment', 'book', 'credit', 'notifications'] as const).find((each) => done[each] !== due[each]);
    return wrong && `${wrong}: ${done[wrong]}, where ${due[wrong]} is due`;
  }
}

function newRefund(at: number): LedgerRefund {
  return { done: { ...NOTHING }, outcomes: [], at };
}

/** Returns an order's refunds, each with what the provider's book and the notifications have of it. */
function refundsOf({ refunds, seen }: LedgerOrder): [id: string, refund: LedgerRefund][] {
  const all = { ...refunds };
  for (const [id, { at, ...downstream }] of Object.entries(seen.refunds ?? {})) {
    const refund = all[id] ?? newRefund(at);
    all[id] = { ...refund, done: { ...refund.done, ...downstream } };
  }
  return Object.entries(all);
}

/**
 * Describes the problem if a refund's order is not confirmed, or its refunds exceed its total.
 * @param returned the sum of the order's refunds so far, in minor units.
 */
function findExcess({ confirmed, total }: LedgerOrder, returned: number): string | undefined {
  if (confirmed === 0) return 'its order is not confirmed';
  return returned > total.amount ? `its order has paid ${total.amount}, and got back ${returned}` : undefined;
}

function evolve(refund: LedgerRefund, { type, data }: DomainEvent): void {
  const { done } = refund;
  switch (type) {
    case 'RefundRequested': {
      const { amount } = data.amount;
      const stock = data.restock ? digestLines(data.lines) : 0;
      refund.asked = {
        customerId: data.customerId,
        payment: amount,
        book: amount,
        credit: amount,
        stock,
        notifications: 1,
      };
      break;
    }
    case 'OrderRefunded':
    case 'RefundRejected':
      refund.outcomes.push(type);
      break;
    case 'PaymentReturned':
      done.payment += data.amount.amount;
      break;
    case 'CreditRestored':
      done.credit += data.amount.amount;
      break;
    case 'StockReturned':
      done.stock = addDigests(done.stock, digestLines(data.lines));
      break;
    default:
  }
}
