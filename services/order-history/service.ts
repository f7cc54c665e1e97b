import { orderHistory } from '@tradewind/contracts/order-history.ts';
import { service } from 'tradewind';
import { countOrders } from './http/counts-route.ts';
import { getOrder, getOrderEvents, listOrders } from './http/order-routes.ts';

/** The service that serves orders and their audit trails to readers, from two views of the log. */
export default service(orderHistory, [getOrder, listOrders, getOrderEvents, countOrders], { correlatedBy: 'orderId' });
