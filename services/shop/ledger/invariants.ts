import type { SystemInvariant } from '@tradewind/declaration/system.ts';
import type { SystemCheck } from '@tradewind/ledger/system-check.ts';
import { check } from './check.ts';
import { postgresSources } from './postgres/sources.ts';

const books: SystemCheck = {
  kind: 'check',
  check({ url, log, tasks }, { now, acknowledged }) {
    const databases = {
      orders: url('orders'),
      customers: url('customers'),
      inventory: url('inventory'),
      payments: url('payments'),
      provider: url('provider'),
      order_history: url('order_history'),
      notifications: url('notifications'),
    };
    return check({ ...postgresSources(databases, { log, tasks }), ...(acknowledged && { acknowledged }) }, { now });
  },
};

/** What the shop's system lists as its `invariants`. */
export const shopInvariants: readonly SystemInvariant[] = [books];
