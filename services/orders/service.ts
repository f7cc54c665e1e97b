import { inventory } from '@tradewind/contracts/inventory.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { switches } from '@tradewind/contracts/switches.ts';
import { part } from '@tradewind/declaration/parts/custom.ts';
import { service } from '@tradewind/declaration/service.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { operatorRoutes } from '@tradewind/sagas/routes/operator-routes.ts';
import { sagaProblems } from '@tradewind/sagas/routes/problems.ts';
import { orderRoutes } from './http/order-routes.ts';
import { PriceCache } from './http/price-cache.ts';
import { problems } from './http/problems.ts';
import { sagaRoutes } from './http/saga-routes.ts';
import { streamRoutes } from './http/stream-routes.ts';
import { startPriceInvalidation } from './messaging/price-invalidation.ts';
import { allOrders } from './orders.ts';
import { refundRoutes } from './refunds/routes.ts';
import { refundSaga } from './refunds/saga.ts';
import { orderSaga } from './saga/saga.ts';
import { ordersSettings } from './settings.ts';

/** Timeout of a request for prices. */
const PRICE_TIMEOUT_MS = 4_000;

const prices = part({
  uses: [ordersSettings],
  calls: [{ service: 'inventory' }],
  handles: [inventory.CatalogueChanged],
  create({ http = refuseDeclaration('orders needs the address of inventory'), tasks, runtime, use }) {
    const limits = { ttlMs: use(ordersSettings).PRICE_TTL_MS, timeoutMs: PRICE_TIMEOUT_MS };
    const cache = new PriceCache({ http, clock: runtime.clock }, limits);
    return { value: cache, start: async () => [await startPriceInvalidation(tasks, cache, runtime)] };
  },
});

const api = part({
  uses: [ordersSettings, switches, prices, allOrders, orderSaga],
  create(context) {
    const { store, runtime, use } = context;
    const { CUSTOMER_ORDER_IDS: customerOrderIds, ORDER_LOCATION: orderLocation } = use(ordersSettings);
    const parts = { orders: use(allOrders), prices: use(prices), store, customerOrderIds, orderLocation, ...runtime };
    // The routes of every saga come last, so that `/sagas/saga/resume` still resumes an order whose id is "saga".
    const ofSagas = [...sagaRoutes(use(orderSaga)), ...operatorRoutes(context, use(orderSaga))];
    return {
      problems: { ...problems, ...sagaProblems },
      routes: [...orderRoutes({ ...parts, switched: use(switches) }), ...streamRoutes({ store }), ...ofSagas],
    };
  },
});

/** The service that holds orders, the saga that confirms or cancels each, and the saga of a refund. */
export default service(orders, [orderSaga, refundSaga, api, refundRoutes], { correlatedBy: 'orderId' });
