import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { commands } from '@tradewind/contracts/catalogue.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { part } from '@tradewind/declaration/parts/custom.ts';
import { hasOwnQueue, service } from '@tradewind/declaration/service.ts';
import { correlationKey } from '@tradewind/log/correlation-key.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { parkingRoutes } from '@tradewind/log/parking/routes.ts';
import { longestAnswerTimeout } from './domain/answer-timeout.ts';
import { orderRoutes } from './http/order-routes.ts';
import { PriceCache } from './http/price-cache.ts';
import { problems } from './http/problems.ts';
import { sagaRoutes } from './http/saga-routes.ts';
import { streamRoutes } from './http/stream-routes.ts';
import { MOST_TIMES } from './messaging/answer-times.ts';
import { startPriceInvalidation } from './messaging/price-invalidation.ts';
import { createOrderMetrics } from './messaging/order-metrics.ts';
import { createSagaMetrics, registerSagaProgress } from './messaging/saga-metrics.ts';
import { SAGA_GROUP, sagaInputs, startSagaConsumer } from './messaging/saga-consumer.ts';
import { countWaitingSagas } from './messaging/saga-timer.ts';
import { startTimerPoller } from './messaging/timer-poller.ts';
import { Orders } from './orders.ts';
import { Sagas } from './sagas.ts';
import { ordersSettings } from './settings.ts';

/** Interval at which due timers are polled. */
const TIMER_INTERVAL_MS = 250;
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

const ordersWithSaga = part({
  uses: [ordersSettings, prices],
  sends: [...Object.values(commands).filter(hasOwnQueue), notifications.NotifyCustomer],
  reads: sagaInputs,
  groups: [{ name: SAGA_GROUP, parks: true }],
  create({ store, log, lot, runtime, use }) {
    const { STEP_TIMEOUT_MS: stepTimeoutMs, REMINDER_MS: reminderMs, WIDTH: width, ...api } = use(ordersSettings);
    const queue = new KeyedQueue();
    const all = new Orders({ store, queue, ...runtime, count: createOrderMetrics(runtime.metrics) });
    const sagas = new Sagas({
      store,
      orders: all,
      queue,
      ...runtime,
      count: createSagaMetrics(runtime.metrics),
      stepTimeoutMs,
      reminderMs,
    });
    registerSagaProgress(runtime.metrics, () => countWaitingSagas(store), runtime.clock);
    const parking = new Parking({ lot, group: SAGA_GROUP, key: correlationKey, ...runtime });
    return {
      problems,
      routes: [
        ...orderRoutes({
          orders: all,
          prices: use(prices),
          store,
          customerOrderIds: api.CUSTOMER_ORDER_IDS,
          orderLocation: api.ORDER_LOCATION,
          ...runtime,
        }),
        ...streamRoutes({ store }),
        ...sagaRoutes({ sagas, ...runtime }),
        ...parkingRoutes({ lot, group: SAGA_GROUP, operation: 'Saga', ...runtime }),
      ],
      async start() {
        const consumers = await startSagaConsumer({ log, parking, sagas, width, ...runtime });
        const longest = longestAnswerTimeout(MOST_TIMES * stepTimeoutMs);
        const duration = { usuallyMs: stepTimeoutMs, mostMs: Math.max(longest, reminderMs) };
        const poller = startTimerPoller({ store, ...runtime, intervalMs: TIMER_INTERVAL_MS, duration }, (timer) =>
          sagas.handleTimer(timer),
        );
        return [...consumers, poller];
      },
    };
  },
});

/** Orders, and the saga that confirms or cancels each. */
export default service(orders, [ordersWithSaga], { correlatedBy: 'orderId' });
