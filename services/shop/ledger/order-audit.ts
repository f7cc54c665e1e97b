import { customers } from '@tradewind/contracts/customers.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { refundNotificationsQueue } from '@tradewind/contracts/notifications.ts';
import { orders as ordersContract } from '@tradewind/contracts/orders.ts';
import { payments } from '@tradewind/contracts/payments.ts';
import { audit } from '@tradewind/ledger/audit.ts';
import { provider } from '@tradewind/payments/service.ts';
import { AcknowledgedOrders } from './invariants/acknowledged.ts';
import { cancelled } from './invariants/cancelled.ts';
import { confirmed } from './invariants/confirmed.ts';
import { EffectsHaveOrders } from './invariants/effects-have-orders.ts';
import { noteWaiting, notificationsMatch, readQueue } from './invariants/notifications.ts';
import { foldRecord, orderHistoryMatches } from './invariants/order-history.ts';
import { paymentsMatch } from './invariants/payments.ts';
import { providerBookAgrees } from './invariants/provider-book.ts';
import { LedgerRefunds } from './invariants/refunds.ts';
import { sagas } from './invariants/sagas.ts';
import { countOrders, sumSales } from './order-counts.ts';
import { addEffect } from './order-effects.ts';
import { LedgerOrders } from './orders.ts';
import { shopSources } from './sources/shop-sources.ts';
import { summarize } from './summary.ts';

/** The invariants of orders. They share one state for each order, and some read the provider's book or a read model. */
export const orderAudit = audit({
  from: [ordersContract, customers, inventory, payments],
  first: ordersContract,
  begin(context) {
    const orders = new LedgerOrders(context);
    const acknowledged = new AcknowledgedOrders(orders, context);
    const effects = new EffectsHaveOrders(orders, context);
    const refunds = new LedgerRefunds(context);
    return {
      on: {
        acknowledged: (id) => acknowledged.add(id),
        response({ service, status, body }) {
          if (service === ordersContract.service) acknowledged.addResponse(status, body);
        },
        event({ service, envelope, event }) {
          if (event) refunds.take(event, () => Date.parse(envelope.time));
          if (event && service === ordersContract.service) orders.take(envelope.subject, event);
          else if (event && 'orderId' in event.data) {
            orders.update(event.data.orderId, (order) => addEffect(order, event));
            effects.look(event.data.orderId, envelope.subject, () => Date.parse(envelope.time));
          }
        },
        unsent: ({ message }) => noteWaiting({ orders, refunds }, message),
        record: ({ record, event }) => event && foldRecord(orders, record, event),
      },
      async findings() {
        const reading = { orders, effects, refunds, context, ...context.open(shopSources) };
        // The queue is read before the notifications, so that a message cannot pass unseen from one to the other.
        const refundsQueued = await readQueue(reading, refundNotificationsQueue);
        // The ledger can read the records of the simulated provider only.
        const book = context.system.services.some(({ ports }) => ports.includes(provider))
          ? reading.provider
          : undefined;
        const downstream = [
          ...(book ? [await providerBookAgrees(reading)] : []),
          await orderHistoryMatches(reading),
          await notificationsMatch(reading),
          await refunds.finding(orders, book, refundsQueued > 0),
        ];
        const ofStores = [sagas, confirmed, cancelled, paymentsMatch].map((judge) => judge(orders));
        return [acknowledged.finding(), effects.finding(), ...ofStores, ...downstream];
      },
      summarize: (result) => summarize({ orders: countOrders(orders), sales: sumSales(orders) }, result),
    };
  },
});
