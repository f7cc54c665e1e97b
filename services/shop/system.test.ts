import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { accessOf, type ServiceAccess } from '@tradewind/core/services/access.ts';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { inspect, manifestOf, type PublicRoute } from '@tradewind/core/systems/runtime/manifest.ts';

// The routes of the released versions. A service may be added, but what is listed here must not change.

const releasedRoutes: PublicRoute[] = [
  { method: 'POST', path: '/orders', service: 'orders', idempotent: true, priority: 2 },
  { method: 'POST', path: '/orders/{orderId}/cancel', service: 'orders', idempotent: true, priority: 2 },
  { method: 'GET', path: '/orders', service: 'order-history' },
  { method: 'GET', path: '/orders/{orderId}', service: 'order-history', priority: 1 },
  { method: 'GET', path: '/orders/{orderId}/events', service: 'order-history' },
  { method: 'POST', path: '/customers', service: 'customers', idempotent: true },
  { method: 'GET', path: '/customers', service: 'customers' },
  { method: 'GET', path: '/customers/{customerId}', service: 'customers' },
  { method: 'PUT', path: '/customers/{customerId}/credit-limit', service: 'customers' },
  { method: 'POST', path: '/products', service: 'inventory', idempotent: true },
  { method: 'GET', path: '/products', service: 'inventory', tokenOptional: true },
  { method: 'GET', path: '/products/{productId}', service: 'inventory' },
  { method: 'POST', path: '/products/{productId}/stock', service: 'inventory', idempotent: true },
  { method: 'GET', path: '/notifications', service: 'notifications' },
  { method: 'GET', path: '/history/counts', service: 'order-history' },
  { method: 'GET', path: '/sagas/saga', service: 'orders' },
  { method: 'GET', path: '/sagas/saga/{id}', service: 'orders' },
  { method: 'POST', path: '/sagas/saga/{id}/resume', service: 'orders' },
  { method: 'GET', path: '/parked/orders.saga', service: 'orders' },
  { method: 'GET', path: '/parked/orders.saga/{id}', service: 'orders' },
  { method: 'POST', path: '/parked/orders.saga/redrive', service: 'orders' },
  { method: 'POST', path: '/parked/orders.saga/{id}/drop', service: 'orders' },
];

const addedRoutes: PublicRoute[] = [
  { method: 'POST', path: '/orders/{orderId}/refunds', service: 'orders', idempotent: true },
  { method: 'GET', path: '/orders/{orderId}/refunds', service: 'orders' },
  ...releasedRoutes
    .filter(({ path }) => /^\/(sagas\/saga|parked\/orders\.saga)/.test(path))
    .map((route) => ({ ...route, path: route.path.replace(/saga(?!s)/, 'refund') })),
  ...['saga', 'refund'].flatMap((name) =>
    ['resumptions', 'cancellations', '{id}/skip', '{id}/answer'].map((tail): PublicRoute => ({
      method: 'POST',
      path: `/sagas/${name}/${tail}`,
      service: 'orders',
    })),
  ),
  ...['customers', 'inventory', 'notifications', 'orders', 'payments'].flatMap((service): PublicRoute[] => [
    { method: 'GET', path: `/dead-letters/${service}/command`, service },
    { method: 'GET', path: `/dead-letters/${service}/archive`, service },
    { method: 'POST', path: `/dead-letters/${service}/archive`, service },
  ]),
  ...['customers.customer', 'orders.order', 'orders.refunds', 'payments.payment'].map((name): PublicRoute => ({
    method: 'GET',
    path: `/aggregates/${name}/{id}`,
    service: name.split('.')[0]!,
  })),
  { method: 'GET', path: '/worker-states/customers', service: 'customers' },
  ...['inventory', 'notifications', 'payments'].flatMap((service): PublicRoute[] => [
    { method: 'GET', path: `/worker-states/${service}`, service },
    { method: 'POST', path: `/worker-states/${service}/pause`, service },
    { method: 'POST', path: `/worker-states/${service}/resume`, service },
  ]),
  { method: 'GET', path: '/payments/{orderId}', service: 'payments' },
  {
    method: 'POST',
    path: '/payments/provider-callbacks',
    service: 'payments',
    tokenOptional: true,
    headers: [],
    webhook: 'payment-provider',
  },
  { method: 'PATCH', path: '/products/{productId}', service: 'inventory', idempotent: true },
  { method: 'POST', path: '/products/{productId}/write-offs', service: 'inventory', idempotent: true },
  { method: 'GET', path: '/personal-data/orders/events', service: 'orders', priority: -1 },
  { method: 'GET', path: '/personal-data/customers/events', service: 'customers', priority: -1 },
  { method: 'POST', path: '/personal-data/customers/erasures', service: 'customers' },
];

const allTopics = ['tradewind.orders', 'tradewind.customers', 'tradewind.inventory', 'tradewind.payments'];
const participant = (name: string, publishes: string[] = []): ServiceAccess => ({
  databases: { DATABASE_URL: name },
  log: { writes: [`tradewind.${name}`], reads: [], groups: [] },
  tasks: { queues: `${name}.`, binds: ['tradewind.commands'], publishes },
  calls: [],
});
const releasedRights: Record<string, ServiceAccess> = {
  customers: participant('customers'),
  inventory: participant('inventory', ['tradewind.broadcast']),
  payments: { ...participant('payments'), databases: { DATABASE_URL: 'payments', PROVIDER_DATABASE_URL: 'provider' } },
  notifications: {
    databases: { DATABASE_URL: 'notifications' },
    log: { writes: ['tradewind.notifications'], reads: [], groups: ['notifications.'] },
    tasks: { queues: 'notifications.', binds: ['tradewind.notifications'], publishes: [] },
    calls: [],
  },
  'order-history': {
    databases: { DATABASE_URL: 'order_history' },
    // The views replace the group `order-history`, which 0.8.0 reads with during an upgrade.
    log: { writes: [], reads: allTopics, groups: ['order-history', 'order-history.'] },
    calls: ['orders'],
  },
  orders: {
    databases: { DATABASE_URL: 'orders' },
    log: { writes: ['tradewind.orders'], reads: allTopics, groups: ['orders.'] },
    tasks: {
      queues: 'orders.',
      binds: ['tradewind.broadcast'],
      publishes: ['tradewind.commands', 'tradewind.notifications'],
    },
    calls: ['inventory'],
  },
};

const shop = await loadSystem(fileURLToPath(new URL('./system.ts', import.meta.url)));
const manifest = manifestOf(shop);
const released = shop.services.filter(({ name }) => name in releasedRights);

test('the released services have the released public routes, and besides them only the log, views, corrections and personal data', () => {
  // `ownShape` matters only to a system with the option `errors`, which the shop has not. `live` only adds a stream.
  const byOperation = (routes: PublicRoute[]) =>
    Object.fromEntries(routes.map(({ ownShape: _, live: __, ...each }) => [`${each.method} ${each.path}`, each]));
  const routes = manifest.routes.filter(({ service, path }) => service in releasedRights && path !== `/log/${service}`);
  const own = routes.filter(({ path }) => !/^\/(views|parked)\/(notifications|order-history)\./.test(path));
  expect(byOperation(own)).toEqual(byOperation([...releasedRoutes, ...addedRoutes]));
});

test('the released services have the released rights, and beyond them read only the topics of added services', () => {
  const rights = released.map((each) => {
    const { log, ...rest } = accessOf(each);
    const reads = allTopics.filter((topic) => log?.reads.includes(topic));
    return [each.name, { ...rest, ...(log && { log: { ...log, reads } }) }];
  });
  expect(Object.fromEntries(rights)).toEqual(releasedRights);
});

test('the queues and the groups that park keep their released names', () => {
  const services = manifest.services.filter(({ name }) => name in releasedRights);
  expect(services.flatMap(({ queues }) => queues)).toEqual(
    expect.arrayContaining([
      'customers.release-credit',
      'customers.reserve-credit',
      'customers.use-credit',
      'inventory.release-stock',
      'inventory.reserve-stock',
      'inventory.sell-stock',
      'notifications.orders',
      'payments.refund-payment',
      'payments.take-payment',
    ]),
  );
  expect(services.flatMap(({ groups }) => groups)).toEqual([
    { name: 'notifications.view.inbox.v1', parks: true },
    { name: 'order-history.view.orders.v1', parks: true },
    { name: 'order-history.view.audit-trail.v1', parks: true },
    { name: 'orders.saga', parks: true },
    { name: 'orders.refund', parks: true },
  ]);
});

test("a service with a route about one order logs its requests under the order's id", () => {
  const aboutOrders = released.filter((each) => inspect(each).routes.some(({ path }) => path.includes('{orderId}')));
  expect(aboutOrders.map(({ name, correlatedBy }) => [name, correlatedBy])).toEqual([
    ['payments', 'orderId'],
    ['order-history', 'orderId'],
    ['orders', 'orderId'],
  ]);
});
