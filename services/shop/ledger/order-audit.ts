import { customers } from '@tradewind/contracts/customers.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { orders as ordersContract } from '@tradewind/contracts/orders.ts';
import { payments } from '@tradewind/contracts/payments.ts';
import { simulatedProvider } from '@tradewind/payments/simulated-provider/port.ts';
import { audit } from '@tradewind/upkeep/ledger/audit.ts';
import type { Counts } from '@tradewind/upkeep/ledger/tables.ts';
import { acknowledgedExist, noteResponse } from './invariants/acknowledged.ts';
import { cancelled } from './invariants/cancelled.ts';
import { confirmed } from './invariants/confirmed.ts';
import { effectsHaveOrders } from './invariants/effects-have-orders.ts';
import { notificationsMatch, WaitingNotifications } from './invariants/notifications.ts';
import { PaymentsMatch } from './invariants/payments.ts';
import { providerBookAgrees } from './invariants/provider-book.ts';
import { LedgerRefunds } from './invariants/refunds.ts';
import { sagas } from './invariants/sagas.ts';
import { toOrderCounts, toSales } from './order-counts.ts';
import { LedgerOrders } from './orders.ts';
import { readDownstream } from './read-downstream.ts';
import { reviewOrders } from './review-orders.ts';
import { shopSources } from './sources/shop-sources.ts';
import { summarize } from './summary.ts';

/** The invariants of orders. They share one state for each order, and some read the provider's book or a read model. */
export const orderAudit = audit({
  from: [ordersContract, customers, inventory, payments],
  first: ordersContract,
  resumable: true,
  begin(context) {
    const orders = new LedgerOrders(context);
    const refunds = new LedgerRefunds(orders, context);
    const waiting = new WaitingNotifications(context);
    const given = context.table<true>();
    // The ledger can read the records of the simulated provider only.
    const hasBook = context.system.services.some(({ ports }) => ports.includes(simulatedProvider));
    let sums: Counts = {};
    return {
      on: {
        acknowledged(id) {
          given.set(id, true);
          orders.reopen(id);
        },
        response({ service, status, body }) {
          if (service === ordersContract.service) noteResponse(orders, status, body);
        },
        event({ service, envelope, event }) {
          if (!event) return;
          refunds.take(event, envelope);
          if (service === ordersContract.service) orders.take(envelope.subject, event);
          else orders.takeEffect(envelope, event);
        },
        unsent: ({ message }) => waiting.note(message),
      },
      async findings() {
        const readers = context.open(shopSources);
        // The queues are read before the stored notifications. Otherwise a message that is handled between the two
        // reads would be seen in neither.
        await waiting.readQueues();
        const book = hasBook ? readers.provider : undefined;
        await readDownstream({ ...readers, provider: book, orders, context });
        const paymentsMatch = new PaymentsMatch();
        const invariants = [
          ...[acknowledgedExist(given), effectsHaveOrders(context), sagas, confirmed, cancelled, paymentsMatch],
          ...(hasBook ? [providerBookAgrees] : []),
          ...[notificationsMatch(waiting), refunds.addUp(waiting, hasBook)],
        ];
        const reviewed = await reviewOrders(orders, invariants, context);
        sums = reviewed.sums;
        paymentsMatch.compareSums(reviewed.findings);
        return reviewed.findings;
      },
      summarize: (result) => summarize({ orders: toOrderCounts(sums), sales: toSales(sums) }, result),
    };
  },
});
