import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { formatPrincipal } from '@tradewind/messages/principal.ts';
import { eur, ShopTestBed, toLines } from '../../test/harness/shop-test-bed.ts';
import { shop as system } from './loaded.ts';

let shop: ShopTestBed;
beforeEach(async () => {
  shop = await new ShopTestBed(system).open();
  await shop.fill();
});
afterEach(() => shop.stop());

const ADA = { as: 'customer:ada' };
const slowOrder = { paymentMethod: 'card-slow', lines: toLines({ tea: 1 }) };

/** Reads the entries of an order's trail that say who asked. */
async function requestsIn(orderId: string, as = 'operator:olga'): Promise<string[]> {
  const { items } = (await shop.call(`GET /orders/${orderId}/events`, undefined, { as })).body;
  return (items as { event: string; actor: string; summary: string }[])
    .filter(({ event, actor }) => !actor.startsWith('service:') || event === 'SagaCompensating')
    .map(({ actor, summary }) => `${actor} ${summary}`);
}
const notified = async () => (await shop.call('GET /notifications', undefined, ADA)).body.items[0].text;

test("an operator's order at price 0 and their cancellation name them, and the customer is not told that they asked", async () => {
  const lines = [{ productId: 'tea', quantity: 1, unitPrice: eur(0) }];
  await shop.call('POST /orders', { ...slowOrder, orderId: 'o1', customerId: 'ada', lines });
  await shop.call('POST /orders/o1/cancel', undefined, { as: 'operator:bo' });
  expect(await shop.settle()).toEqual({});
  expect(await requestsIn('o1')).toEqual([
    'operator:olga Order placed: 1 unit of 1 product, EUR 0.00',
    'operator:bo Order cancelled: it was requested (by the shop)',
    expect.stringContaining('service:orders Saga compensates, since it was requested'),
  ]);
  expect((await requestsIn('o1', ADA.as)).join()).toMatch(
    /^operator:staff Order placed.*,operator:staff Order cancelled/,
  );
  expect(await notified()).toMatch(/^Your order o1 was cancelled\./);
});

test("a customer's own order and cancellation name the customer", async () => {
  const { orderId } = (await shop.call('POST /orders', slowOrder, ADA)).body;
  await shop.call(`POST /orders/${orderId}/cancel`, undefined, ADA);
  expect(await shop.settle()).toEqual({});
  expect(await requestsIn(orderId, ADA.as)).toEqual([
    'customer:ada Order placed: 1 unit of 1 product, EUR 2.50',
    'customer:ada Order cancelled: the customer asked for it',
    expect.stringContaining('since the customer asked for it'),
  ]);
  expect(await notified()).toContain('as you asked');
});

test('a change of a credit limit and a refund name their operators, but not to the customer', async () => {
  await shop.call('PUT /customers/ada/credit-limit', { creditLimit: eur(20_000) }, { as: 'operator:bo' });
  expect(shop.stored('customers').map(formatPrincipal)).toEqual(['operator:olga', 'operator:bo']);
  await shop.place('o1', { tea: 1 });
  await shop.settle();
  await shop.call('POST /orders/o1/refunds', {}, { as: 'operator:bo' });
  expect(await shop.settle()).toEqual({});
  expect((await shop.call('GET /orders/o1/refunds')).body.items).toMatchObject([{ by: 'operator:bo' }]);
  for (const path of ['/orders/o1/refunds', '/orders/o1/events'])
    expect(JSON.stringify(await shop.call(`GET ${path}`, undefined, ADA))).not.toMatch(/operator:(bo|olga)/);
});

test('a retry whose response was lost has no second effect, and gets that response where the events tell it', async () => {
  await shop.place('o1', { tea: 1 });
  await shop.settle();
  const post = (path: string, body?: object) => shop.call(`POST ${path}`, body, { key: 'k' });
  const send = async () => {
    const placed = await post('/orders', { ...slowOrder, customerId: 'ada' });
    return [
      placed,
      await post(`/orders/${placed.body.orderId}/cancel`),
      await post('/orders/o1/refunds', {}),
      await post('/customers', { name: 'Bo', creditLimit: eur(1) }),
      await post('/products', { name: 'Pot', price: eur(1) }),
    ];
  };
  const first = await send();
  await post('/products/tea/stock', { quantity: 5 });
  await shop.settle();
  const services = ['orders', 'customers', 'inventory'];
  const before = services.map((name) => shop.stored(name));
  for (const name of services) shop.loseResponses(name);

  expect(first.map(({ status }) => status)).toEqual([202, 202, 202, 201, 201]);
  expect(await send()).toEqual(first);
  expect(await post('/products/tea/stock', { quantity: 5 })).toMatchObject({
    status: 409,
    body: { code: 'request-already-done', detail: expect.stringContaining('product-tea') },
  });
  expect((await post('/products/tea/stock', { quantity: 6 })).body.code).toBe('idempotency-key-reused');
  expect(await shop.settle()).toEqual({});
  expect(services.map((name) => shop.stored(name))).toEqual(before);
});
