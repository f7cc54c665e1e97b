import type { AuditContext, Finding } from '@tradewind/upkeep/ledger/audit.ts';
import type { Counts } from '@tradewind/upkeep/ledger/tables.ts';
import { countOrder } from './order-counts.ts';
import type { OrderInvariant, Report } from './order-invariant.ts';
import type { LedgerOrders } from './orders.ts';

/**
 * Judges each new or changed order against all invariants, in one pass. The next check judges an order again if it is
 * in flight or in breach for any invariant.
 * @returns a finding for each invariant, and the sums of `countOrder`.
 */
export async function reviewOrders(
  orders: LedgerOrders,
  invariants: OrderInvariant[],
  context: AuditContext,
): Promise<{ findings: Finding[]; sums: Counts }> {
  const runs = invariants.map((invariant) => ({
    invariant,
    breaches: context.breaches(),
    names: { judged: `judged by ${invariant.name}`, inFlight: `in flight for ${invariant.name}` },
  }));
  const sums = await orders.review((order, orderId) => {
    const verdict = { counts: countOrder(order), open: !order.stored };
    for (const { invariant, breaches, names } of runs) {
      const report: Report = {
        orderId,
        count(what, times = 1) {
          verdict.counts[names[what]] = (verdict.counts[names[what]] ?? 0) + times;
          verdict.open ||= what === 'inFlight';
        },
        breach(detail, subject = orderId) {
          breaches.add(subject, detail);
          verdict.open = true;
        },
      };
      invariant.judge(order, report);
    }
    return verdict;
  });
  const findings = runs.map(({ invariant: { name, says, kind, of }, breaches, names }) => ({
    ...{ name, says, kind, of, breaches },
    judged: sums[names.judged] ?? 0,
    inFlight: sums[names.inFlight] ?? 0,
  }));
  return { findings, sums };
}
