import type { Finding } from '@tradewind/upkeep/ledger/audit.ts';
import { onceEnded, type OrderInvariant, type Report } from '../order-invariant.ts';
import type { LedgerOrder } from '../orders.ts';

const eachOrder = onceEnded(findProblem);

/**
 * Checks that a confirmed order was paid once and in full, and that all payments add up to the totals of confirmed
 * orders plus refunds.
 */
export class PaymentsMatch implements OrderInvariant {
  readonly name = 'payments-match-orders';
  readonly says = 'payments taken = confirmed totals + refunds, at most one per order';
  readonly kind = eachOrder.kind;
  readonly of = eachOrder.of;
  /**
   * The shortfall of payments in each currency. It is complete even in a continued check, since an order with a
   * shortfall breaks an invariant, and so is judged again in every check.
   */
  readonly #short = new Map<string, number>();

  judge(order: LedgerOrder, report: Report): void {
    eachOrder.judge(order, report);
    const { outcome, total, effects } = order;
    if (!outcome) return;
    const owed = outcome === 'confirmed' ? total.amount : 0;
    this.#short.set(total.currency, (this.#short.get(total.currency) ?? 0) + owed + effects.refunded - effects.paid);
  }

  /** Adds a breach to this invariant's finding for each currency whose sums differ, once all orders are judged. */
  compareSums(findings: Finding[]): void {
    const breaches = findings.find(({ name }) => name === this.name)?.breaches;
    for (const [currency, difference] of this.#short)
      if (difference !== 0)
        breaches?.add(
          'payments',
          `payments taken are ${difference} ${currency} short of confirmed totals plus refunds`,
        );
  }
}

function findProblem({ outcome, total, effects: { payments, paid, refunded } }: LedgerOrder): string | undefined {
  if (!outcome) return undefined;
  if (payments > 1) return `was paid ${payments} times`;
  if (outcome === 'cancelled' || (payments === 1 && paid - refunded === total.amount)) return undefined;
  return `its total is ${total.amount}, but ${paid} was paid and ${refunded} refunded`;
}
