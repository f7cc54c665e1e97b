import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { splitRefundId } from '@tradewind/contracts/ids.ts';
import type { AuditContext, Finding } from '@tradewind/ledger/audit.ts';
import { Breaches } from '@tradewind/ledger/breaches.ts';
import type { StateTable } from '@tradewind/ledger/states.ts';
import { refundKey } from '@tradewind/payments/provider/port.ts';
import { addDigests, digestLines } from '../lines-digest.ts';
import type { LedgerOrders } from '../orders.ts';
import type { BookSource } from '../sources/readers.ts';

/** The requested or the actual effects of a refund: amounts in minor units, a digest of lines, and a count. */
interface Effects {
  payment: number;
  book: number;
  credit: number;
  stock: number;
  notifications: number;
}

interface LedgerRefund {
  asked?: Effects & { customerId: string };
  done: Effects;
  outcomes: ('OrderRefunded' | 'RefundRejected')[];
  notificationWaits?: true;
  /** When the refund had its first effect, in epoch milliseconds. */
  at: number;
}

const NOTHING: Effects = { payment: 0, book: 0, credit: 0, stock: 0, notifications: 0 };

/**
 * Checks that a paid refund did what it asked for, once, in every service and at the provider, and that a rejected one
 * did nothing.
 */
export class LedgerRefunds {
  readonly #context: AuditContext;
  readonly #byId: StateTable<LedgerRefund>;
  /** The customers with revolving credit, which is free before any refund. */
  readonly #revolving: StateTable<true>;

  constructor(context: AuditContext) {
    this.#context = context;
    this.#byId = context.table();
    this.#revolving = context.table();
  }

  take(event: DomainEvent, at: () => number): void {
    if (event.type === 'RevolvingCreditGranted') this.#revolving.set(event.data.customerId, true);
    if ('refundId' in event.data) this.update(event.data.refundId, at(), (refund) => evolve(refund, event));
  }

  update(refundId: string, at: number, change: (refund: LedgerRefund) => void): void {
    const refund = this.#byId.get(refundId) ?? { done: { ...NOTHING }, outcomes: [], at };
    change(refund);
    this.#byId.set(refundId, refund);
  }

  /**
   * Returns the finding about all refunds.
   * @param queued whether notifications of refunds wait in their queue.
   */
  async finding(orders: LedgerOrders, provider: BookSource | undefined, queued: boolean): Promise<Finding> {
    for await (const { key, amount, at } of provider?.partRefunds() ?? [])
      this.update(key.slice(refundKey('').length), at, ({ done }) => void (done.book += amount));
    const tally = { breaches: new Breaches(), judged: 0, of: 'refunds', inFlight: 0 };
    for (const [id, refund] of this.#byId.entries()) {
      const problem = this.#isInFlight(id, refund, queued)
        ? 'in flight'
        : (this.#findProblem(refund, provider !== undefined) ?? addToOrder(orders, id, refund));
      tally[problem === 'in flight' ? 'inFlight' : 'judged'] += 1;
      if (problem && problem !== 'in flight') tally.breaches.add(id, problem);
    }
    const says = 'each refund gave back its money, credit and stock once, and no more than was paid';
    return { name: 'refunds-add-up', kind: 'settled', says, ...tally };
  }

  /**
   * Whether a refund is still in flight. Recent effects may belong to one that was requested after the store of orders
   * was read.
   */
  #isInFlight(id: string, { asked, done, outcomes, notificationWaits, at }: LedgerRefund, queued: boolean): boolean {
    if (!asked) return !this.#context.predatesCheck(at);
    if (this.#context.sagaProgress(id) !== 'ended') return true;
    return outcomes[0] === 'OrderRefunded' && done.notifications === 0 && (queued || notificationWaits === true);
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

/** Adds what a refund has paid to its order. @returns what is wrong with the sum, if anything. */
function addToOrder(orders: LedgerOrders, refundId: string, { done }: LedgerRefund): string | undefined {
  let problem: string | undefined = 'its order is not confirmed';
  orders.update(splitRefundId(refundId).orderId, (order) => {
    const returned = (order.returned = (order.returned ?? 0) + done.payment);
    if (order.confirmed === 0) return;
    problem =
      returned > order.total.amount ? `its order has paid ${order.total.amount}, and got back ${returned}` : undefined;
  });
  return problem;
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
