import type { AuditContext } from '@tradewind/upkeep/ledger/audit.ts';
import type { OrderInvariant } from '../order-invariant.ts';

/**
 * Checks that every effect, such as a reservation or a payment, belongs to an order that was placed. A recent effect
 * counts as in flight, since its order may have been placed after the store of orders was read.
 */
export function effectsHaveOrders(context: AuditContext): OrderInvariant {
  return {
    name: 'effects-have-an-order',
    kind: 'always',
    says: 'nothing was done for an order that was never placed',
    of: 'effects',
    judge({ placed, lost, effectEvents, orphans = [], seen }, report) {
      report.count('judged', effectEvents + seen.effects.length);
      if (placed > 0 || lost) return;
      for (const [where, at] of [...orphans, ...seen.effects])
        if (context.predatesCheck(at)) report.breach(`${where} has it, but it was never placed`);
        else report.count('inFlight');
    },
  };
}
