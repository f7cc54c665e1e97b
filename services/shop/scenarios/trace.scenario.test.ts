import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { TraceView } from '@tradewind/console/traces/store.ts';
import { serviceNames } from '../../../test/harness/shop-processes.ts';
import { RunningPlatform } from '../../../test/harness/running-platform.ts';

let running: RunningPlatform;
beforeAll(async () => {
  running = await RunningPlatform.start();
});
afterAll(() => running.stop());

const spansOf = async (orderId: string) =>
  (await running.request<TraceView>('GET', `/console/api/traces/${orderId}`)).body.spans;

test('an order is one trace, from the gateway through every service to the notification', async () => {
  const { customerId, productIds } = await running.createShop();
  const { orderId } = await running.placeAndSettle({
    customerId,
    lines: productIds.map((productId) => ({ productId, quantity: 1 })),
  });
  await running.checkLedger();
  const spans = await spansOf(orderId);
  expect(new Set(spans.map(({ traceId }) => traceId)).size).toBe(1);
  expect(new Set(spans.map(({ service }) => service))).toEqual(new Set(serviceNames));
  const byId = new Map(spans.map((span) => [span.spanId, span]));
  expect(byId.size).toBe(spans.length);
  const roots = spans.filter(({ parentId = '' }) => !byId.has(parentId));
  expect(roots).toEqual([expect.objectContaining({ service: 'gateway', name: 'POST /orders' })]);
  expect(roots[0]).not.toHaveProperty('parentId');
  expect(spans.flatMap(({ name }) => /^saga \S+ (\w+)$/.exec(name)?.[1] ?? []).sort()).toEqual([
    'confirmed',
    'started',
  ]);

  /** Returns a span's ancestors from the root down, each as `service name`. */
  const pathTo = (service: string, name: string): string[] => {
    const path: string[] = [];
    for (let span = spans.find((each) => each.service === service && each.name === name); span;) {
      path.unshift(`${span.service} ${span.name}`);
      span = byId.get(span.parentId ?? '');
    }
    return path;
  };
  const toSaga = ['gateway POST /orders', 'gateway POST', 'orders POST /orders', 'orders process tradewind.orders'];
  expect(pathTo('customers', 'append events')).toEqual([
    ...toSaga,
    'customers process customers.reserve-credit',
    'customers append events',
  ]);
  expect(pathTo('notifications', 'process notifications.orders')).toEqual([
    ...toSaga,
    'customers process customers.reserve-credit',
    'orders process tradewind.customers',
    'inventory process inventory.reserve-stock',
    'orders process tradewind.inventory',
    'payments process payments.take-payment',
    'orders process tradewind.payments',
    'notifications process notifications.orders',
  ]);
});

test('a request that says so is not traced, and its order is all the same', async () => {
  const { customerId, productIds } = await running.createShop();
  const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00';
  const lines = productIds.map((productId) => ({ productId, quantity: 1 }));
  const placed = await running.placeOrder({ customerId, lines }, { headers: { traceparent } });
  expect(placed.headers['traceparent']).toBe(traceparent);
  await running.waitForOrder(placed.body.orderId);
  expect(await spansOf(placed.body.orderId)).toEqual([]);
});
