import type { GatewayManifest } from '../service.ts';

/** The manifest of the sample system that the gateway's tests use. */
export const sampleManifest: GatewayManifest = {
  name: 'sample',
  services: ['orders', 'order-history', 'customers', 'inventory', 'notifications', 'payments'].map((name) => ({
    name,
  })),
  routes: [
    { method: 'POST', path: '/orders', service: 'orders', idempotent: true, priority: 2 },
    { method: 'POST', path: '/orders/{orderId}/cancel', service: 'orders', idempotent: true, priority: 2 },
    { method: 'GET', path: '/orders', service: 'order-history' },
    { method: 'GET', path: '/orders/{orderId}', service: 'order-history', priority: 1 },
    { method: 'GET', path: '/orders/{orderId}/events', service: 'order-history' },
    { method: 'POST', path: '/customers', service: 'customers', idempotent: true },
    { method: 'GET', path: '/customers/{customerId}', service: 'customers' },
    { method: 'POST', path: '/products', service: 'inventory', idempotent: true },
    { method: 'GET', path: '/products', service: 'inventory', tokenOptional: true },
    { method: 'GET', path: '/notifications', service: 'notifications' },
  ],
};
