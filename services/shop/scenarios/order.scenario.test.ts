import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { openPostgresChargeStore } from '@tradewind/payments/simulated-provider/postgres/charge-store.ts';
import { paymentKey } from '@tradewind/payments/provider/port.ts';
import { withClient } from '../../../test/harness/database.ts';
import { expectOwnWritesShown } from '../../../test/harness/own-writes.ts';
import { RunningPlatform, type Json, type Order } from '../../../test/harness/running-platform.ts';

let running: RunningPlatform;
beforeAll(async () => {
  running = await RunningPlatform.start();
});
afterAll(() => running.stop());

const one = (productIds: string[], quantity = 1) => productIds.map((productId) => ({ productId, quantity }));
const units = async (productId: string) => {
  const { available, reserved, sold } = (await running.request('GET', `/products/${productId}`)).body;
  return { available, reserved, sold };
};
const credit = async (customerId: string) => {
  const { available, reserved, used } = (
    await running.request<Record<string, { amount: number }>>('GET', `/customers/${customerId}`)
  ).body;
  return { available: available?.amount, reserved: reserved?.amount, used: used?.amount };
};
const told = async (orderId: string, customerId: string) => {
  const { body } = await running.request<{ items: { orderId: string; kind: string }[] }>(
    'GET',
    `/notifications?customerId=${customerId}&limit=100`,
  );
  return body.items.filter((each) => each.orderId === orderId).map((each) => each.kind);
};

test('an order placed over HTTP is confirmed, sold, paid for and told of once', async () => {
  const { customerId, productIds } = await running.createShop({ products: 2, stock: 10, price: 500, credit: 100_000 });
  const placed = await running.placeOrder({ customerId, lines: one(productIds, 3) });
  expect(placed).toMatchObject({
    status: 202,
    body: { status: 'placed', version: 1, total: { amount: 3_000, currency: 'EUR' } },
  });
  expect(await running.waitForOrder(placed.body.orderId)).toMatchObject({
    status: 'confirmed',
    customerId,
    version: 2,
  });
  expect(await credit(customerId)).toEqual({ available: 97_000, reserved: 0, used: 3_000 });
  for (const productId of productIds) expect(await units(productId)).toEqual({ available: 7, reserved: 0, sold: 3 });
  await running.checkLedger();
  expect(await told(placed.body.orderId, customerId)).toEqual(['order-confirmed']);
});

test('the Location of an order shows each write at once', () => expectOwnWritesShown(running));

test('a scrape has no series of its own for a customer or an order', async () => {
  const scrape = async () => (await running.rawRequest('GET', '/metrics', undefined, {})).text;
  const count = (text: string) => text.split('\n').filter((line) => line !== '' && !line.startsWith('#')).length;
  const buy = async () => {
    const { customerId, productIds } = await running.createShop();
    const { orderId } = await running.placeAndSettle({ customerId, lines: one(productIds) });
    return [customerId, orderId, ...productIds];
  };
  await buy();
  const before = count(await scrape());
  const ids = (await Promise.all(Array.from({ length: 40 }, buy))).flat();
  const after = await scrape();
  expect(ids.filter((id) => after.includes(id))).toEqual([]);
  expect(count(after)).toBeLessThan(before + 40); // A response with a new status adds some series.
  expect(count(after)).toBeLessThan(2_000);
});

test('the root leads a browser to the console', async () => {
  expect(await running.rawRequest('GET', '/', undefined, {})).toMatchObject({
    status: 302,
    headers: { location: '/console' },
  });
  expect((await running.rawRequest('GET', '/console', undefined, { host: 'localhost' })).status).toBe(200);
});

test('the audit trail tells an order from first to last, to programs and to people', async () => {
  const { customerId, productIds } = await running.createShop({ products: 15 });
  const { orderId } = await running.placeAndSettle({ customerId, lines: one(productIds) });
  const { body } = await running.request<{ items: { event: string; causation: string; id: string; time: string }[] }>(
    'GET',
    `/orders/${orderId}/events`,
  );
  const names = body.items.map((each) => each.event);
  expect(names.filter((name) => !name.startsWith('Saga'))).toEqual([
    'OrderPlaced',
    'CreditReserved',
    'StockReserved',
    'PaymentTaken',
    'OrderConfirmed',
    expect.any(String),
    expect.any(String),
  ]);
  expect(names).toEqual(expect.arrayContaining(['CreditUsed', 'StockSold']));
  expect(names.at(-1)).toBe('SagaEnded');
  const text = await running.request('GET', `/orders/${orderId}/events`, { headers: { accept: 'text/plain' } });
  expect(text.headers['content-type']).toBe('text/plain; charset=utf-8');
  expect(text.text).toContain(orderId);
  expect(text.text.trim().split('\n').length).toBeGreaterThanOrEqual(names.length);
});

test('what has no credit, no stock or no cover is cancelled, and everything is given back', async () => {
  const { customerId, productIds } = await running.createShop({ products: 3, stock: 5, price: 100, credit: 5_000 });
  const outcomes = await Promise.all([
    running.placeAndSettle({ customerId, paymentMethod: 'card-declined', lines: one(productIds, 2) }),
    running.placeAndSettle({ customerId, lines: one(productIds, 6) }),
  ]);
  expect(outcomes.map(({ status, reason }) => [status, reason])).toEqual([
    ['cancelled', 'payment-declined'],
    ['cancelled', 'stock-rejected'],
  ]);
  const short = await running.createShop({ price: 10_000, credit: 9_999 });
  expect(await running.placeAndSettle({ customerId: short.customerId, lines: one(short.productIds) })).toMatchObject({
    status: 'cancelled',
    reason: 'credit-rejected',
  });
  expect(await running.placeAndSettle({ customerId: 'nobody', lines: one(productIds) })).toMatchObject({
    status: 'cancelled',
    reason: 'credit-rejected',
  });
  expect(await credit(customerId)).toEqual({ available: 5_000, reserved: 0, used: 0 });
  for (const productId of productIds) expect(await units(productId)).toEqual({ available: 5, reserved: 0, sold: 0 });
});

test('a customer reads their own write, and nobody else does', async () => {
  const { customerId, productIds } = await running.createShop();
  const other = await running.createShop();
  const placed = await Promise.all(
    Array.from({ length: 20 }, () => running.placeOrder({ lines: one(productIds) }, { as: customerId })),
  );
  const read = await Promise.all(
    placed.map(({ body: { orderId, version } }) =>
      running.request<Order>('GET', `/orders/${orderId}?minVersion=${version}`, { as: customerId }),
    ),
  );
  expect(read.map(({ status, body }) => [status, body.orderId])).toEqual(placed.map(({ body }) => [200, body.orderId]));
  const [first] = placed;
  const foreign = ['', '/events'].map((part) =>
    running.request('GET', `/orders/${first?.body.orderId}${part}`, { as: other.customerId }),
  );
  expect((await Promise.all(foreign)).map(({ status, body }) => [status, body.code])).toEqual([
    [404, 'order-unknown'],
    [404, 'order-unknown'],
  ]);
  const list = (as: string) => running.request<{ items: Order[] }>('GET', '/orders?limit=100', { as });
  expect(new Set((await list(customerId)).body.items.map((each) => each.orderId))).toEqual(
    new Set(placed.map(({ body }) => body.orderId)),
  );
  expect((await list(other.customerId)).body.items).toEqual([]);
  expect(await running.request('GET', `/orders?customerId=${customerId}`, { as: other.customerId })).toMatchObject({
    status: 403,
    body: { code: 'forbidden' },
  });
});

test('pages of the list hold every order once, newest first', async () => {
  const { customerId, productIds } = await running.createShop();
  const placed: string[] = [];
  for (let n = 0; n < 5; n += 1)
    placed.push((await running.placeAndSettle({ customerId, lines: one(productIds) })).orderId);
  const seen: string[] = [];
  for (let cursor: string | undefined = ''; cursor !== undefined;) {
    const page: { body: { items: Order[]; nextCursor?: string } } = await running.request(
      'GET',
      `/orders?customerId=${customerId}&limit=2${cursor && `&cursor=${cursor}`}`,
    );
    seen.push(...page.body.items.map((each) => each.orderId));
    cursor = page.body.nextCursor;
  }
  expect(seen).toEqual(placed.reverse());
});

test('one key is one order, however often and however much at once it is sent, bare or quoted', async () => {
  const { customerId, productIds } = await running.createShop();
  const key = randomUUID();
  const body = { customerId, paymentMethod: 'card-ok', lines: one(productIds) };
  const answers = await Promise.all(
    Array.from({ length: 20 }, (_, n) => running.placeOrder(body, { key: n % 2 ? key : `"${key}"` })),
  );
  expect(new Set(answers.map(({ status, text }) => `${status} ${text}`)).size).toBe(1);
  expect(answers.filter(({ headers }) => headers['idempotent-replay'] === undefined)).toHaveLength(1);
  const { orderId } = answers[0]!.body;
  await running.waitForOrder(orderId);
  expect(await running.request('POST', '/orders', { key, body })).toMatchObject({
    status: 202,
    body: { orderId, status: 'placed' },
  });
  expect(await running.request('POST', '/orders', { key, body: { ...body, lines: one(productIds, 2) } })).toMatchObject(
    {
      status: 422,
      body: { code: 'idempotency-key-reused' },
    },
  );
  expect(
    (await running.request<{ items: Order[] }>('GET', `/orders?customerId=${customerId}`)).body.items,
  ).toHaveLength(1);
});

test('a cancelled order gives all back, wherever its saga was; a confirmed one stays', async () => {
  const { customerId, productIds } = await running.createShop({ stock: 100, price: 1, credit: 1_000 });
  const cancel = (orderId: string) => running.request<Json>('POST', `/orders/${orderId}/cancel`, { as: customerId });
  const outcomes = await Promise.all(
    Array.from({ length: 12 }, async (_, n) => {
      const {
        body: { orderId },
      } = await running.placeOrder({ customerId, lines: one(productIds) });
      await new Promise((resolve) => setTimeout(resolve, n * 8));
      const answer = await cancel(orderId);
      const order = await running.waitForOrder(orderId);
      return { answer: answer.status, order: order.status, reason: order.reason };
    }),
  );
  for (const outcome of outcomes)
    expect([
      { answer: 202, order: 'cancelled', reason: 'requested-by-customer' },
      { answer: 409, order: 'confirmed' },
    ]).toContainEqual(outcome);
  expect(outcomes[0]).toMatchObject({ order: 'cancelled' });
  const confirmed = await running.placeAndSettle({ customerId, lines: one(productIds) });
  expect(await cancel(confirmed.orderId)).toMatchObject({ status: 409, body: { code: 'order-already-confirmed' } });
  const sold = outcomes.filter(({ order }) => order === 'confirmed').length + 1;
  expect(await units(productIds[0]!)).toEqual({ available: 100 - sold, reserved: 0, sold });
  expect(await credit(customerId)).toEqual({ available: 1_000 - sold, reserved: 0, used: sold });
});

test('cards whose answer is late, slow, doubled or at first refused are charged once, and the orders confirmed', async () => {
  await Promise.all(
    ['card-late', 'card-slow', 'card-twice', 'card-unavailable'].map(async (paymentMethod) => {
      const { customerId, productIds } = await running.createShop({ stock: 1, price: 700, credit: 700 });
      const { orderId, status } = await running.placeAndSettle({ customerId, paymentMethod, lines: one(productIds) });
      expect([paymentMethod, status]).toEqual([paymentMethod, 'confirmed']);
      expect(await credit(customerId)).toEqual({ available: 0, reserved: 0, used: 700 });
      const { rows } = await withClient(running.databases['provider'] ?? '', (client) =>
        client.query('select status, charges, refunds from entries where order_id = $1', [orderId]),
      );
      expect(rows).toEqual([{ status: 'taken', charges: 1, refunds: 0 }]);
    }),
  );
});

test('a product can be ordered as soon as it is registered, and every replica hears of it', async () => {
  const { customerId, productIds } = await running.createShop();
  const productId = `p-${randomUUID()}`;
  const body = { customerId, paymentMethod: 'card-ok', lines: one([...productIds, productId]) };
  expect(await running.request('POST', '/orders', { body })).toMatchObject({
    status: 422,
    body: { code: 'order-product-unknown' },
  });
  await running.request('POST', '/products', {
    body: { productId, name: 'New', price: { amount: 5, currency: 'EUR' } },
  });
  await running.request('POST', `/products/${productId}/stock`, { body: { quantity: 1 } });
  expect(await running.placeAndSettle(body)).toMatchObject({ status: 'confirmed', total: { amount: 1_005 } });
  const { queues } = await running.platform.status();
  expect(queues.filter(({ queue }) => queue.startsWith('orders.catalogue.'))).toEqual([
    expect.objectContaining({ ready: 0, unsettled: 0, retrying: 0, dead: 0 }),
  ]);
});

test('a refund that is refused parks the saga; once the provider is mended, resuming ends it', async () => {
  const { customerId, productIds } = await running.createShop({ stock: 4, price: 50, credit: 500 });
  const provider = running.databases['provider'] ?? '';
  const { orderId } = await withClient(provider, async (client) => {
    // A lock delays the provider's charge, so that the customer's cancellation comes in between.
    await client.query('begin');
    await client.query('lock table entries in exclusive mode');
    const { body } = await running.placeOrder({
      customerId,
      paymentMethod: 'card-refund-fails',
      lines: one(productIds),
    });
    await running.waitForOrder(body.orderId, ({ saga }) => saga === 'taking-payment');
    expect(await running.request('POST', `/orders/${body.orderId}/cancel`, { as: customerId })).toMatchObject({
      status: 202,
    });
    await client.query('commit');
    return body;
  });
  const resume = () => running.request('POST', `/sagas/saga/${orderId}/resume`);
  await running.waitForOrder(orderId, ({ saga }) => saga === 'compensation-failed');
  expect((await running.request<{ sagas: Json[] }>('GET', '/sagas/saga?state=compensation-failed')).body.sagas).toEqual(
    [expect.objectContaining({ id: orderId, failure: expect.objectContaining({ step: 'refund-payment' }) })],
  );
  expect(await running.platform.checkLedger()).toMatchObject({ holds: true, orders: { parked: 1 } });
  expect(await running.request('POST', `/sagas/saga/${orderId}/resume`, { as: customerId })).toMatchObject({
    status: 403,
  });
  const book = await openPostgresChargeStore({ url: provider, connections: 1 });
  await book.allowRefund(paymentKey(orderId)).finally(() => book.close());
  expect(await resume()).toMatchObject({ status: 202, body: { id: orderId } });
  expect(await running.waitForOrder(orderId)).toMatchObject({ status: 'cancelled', reason: 'requested-by-customer' });
  expect(await resume()).toMatchObject({ status: 409, body: { code: 'saga-not-failed' } });
  expect(await units(productIds[0]!)).toEqual({ available: 4, reserved: 0, sold: 0 });
  expect(await credit(customerId)).toEqual({ available: 500, reserved: 0, used: 0 });
});

test('after all of that the ledger holds, and nothing is in flight', async () => {
  const verdict = await running.checkLedger();
  expect(verdict.invariants.filter(({ holds }) => !holds)).toEqual([]);
  expect(verdict).toMatchObject({
    holds: true,
    inFlight: 0,
    orders: { inFlight: 0, parked: 0, placed: running.acknowledged.size },
  });
});
