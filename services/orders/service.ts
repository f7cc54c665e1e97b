import { orders } from '@tradewind/contracts/orders.ts';
import { counter, service } from 'tradewind';
import { cancel, place } from './http/order-routes.ts';
import { streamRoute } from './http/stream-route.ts';
import { notifier } from './messaging/notifications.ts';
import { listRefunds, refund } from './refunds/routes.ts';
import { refundSaga } from './refunds/saga.ts';
import { orderSaga } from './saga/saga.ts';

const counters = [
  counter('orders_placed_total', orders.OrderPlaced, { help: 'Orders placed.' }),
  counter('orders_confirmed_total', orders.OrderConfirmed, { help: 'Orders confirmed.' }),
  counter('orders_cancelled_total', orders.OrderCancelled, { help: 'Orders cancelled, by cause.', by: 'reason' }),
];

/** The service of orders, with the saga that confirms or cancels each, and the saga of a refund. */
export default service(
  orders,
  [orderSaga, refundSaga, place, cancel, refund, listRefunds, notifier, streamRoute, ...counters],
  { correlatedBy: 'orderId' },
);
