import type { AuditContext } from '@tradewind/ledger/audit.ts';
import type { EffectsHaveOrders } from './invariants/effects-have-orders.ts';
import type { LedgerRefunds } from './invariants/refunds.ts';
import type { LedgerOrders } from './orders.ts';
import type { ShopReaders } from './sources/readers.ts';

/** The context of an invariant that reads one of the shop's own sources, after the stores and the log. */
export interface Reading extends ShopReaders {
  orders: LedgerOrders;
  effects: EffectsHaveOrders;
  refunds: LedgerRefunds;
  context: AuditContext;
}
