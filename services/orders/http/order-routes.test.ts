import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import { encodeCommand, encodeEvent } from '@tradewind/contracts/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { exchanges } from '@tradewind/contracts/topology.ts';
import { ServiceTestBed } from '../../../test/harness/service-test-bed.ts';
import orders from '../service.ts';

let platform: ServiceTestBed;
/** The products of inventory, and the requests that it got. */
let products: Map<string, { amount: number; currency: string }>;
let asked: RawRequest[];
let inventory: 'up' | 'down' | 'hanging' | 'failing';
let keys = 0;

beforeEach(async () => {
  products = new Map([
    ['tea', { amount: 250, currency: 'EUR' }],
    ['mug', { amount: 1200, currency: 'EUR' }],
    ['gum', { amount: 5, currency: 'USD' }],
    ['yacht', { amount: 10 ** 15, currency: 'EUR' }],
  ]);
  asked = [];
  inventory = 'up';
  platform = new ServiceTestBed(orders);
  await startReplica();
});
afterEach(() => platform.stop());

const startReplica = (settings = {}) =>
  platform.start({
    settings,
    http: createInProcessHttpClient(() => (inventory === 'down' ? undefined : answer), platform.clock),
  });

async function answer(request: RawRequest) {
  asked.push(request);
  if (inventory === 'hanging') await platform.clock.sleep(60_000);
  if (inventory === 'failing') return { status: 503, headers: {}, body: '{}' };
  const ids = decodeURIComponent(new URL(request.path, 'http://inventory').searchParams.get('ids') ?? '').split(',');
  const found = ids.flatMap((productId) =>
    products.has(productId) ? [{ productId, name: 'x', available: 1, price: products.get(productId) }] : [],
  );
  return { status: 200, headers: {}, body: JSON.stringify({ items: found }) };
}

const order = (...lines: [string, unknown][]) => ({
  paymentMethod: 'card-visa',
  lines: lines.map(([productId, quantity]) => ({ productId, quantity })),
});
const place = (body: unknown, { caller = 'customer:ada', key = `key-${(keys += 1)}` } = {}) =>
  platform.request('POST', '/orders', { caller, key, body });
const cancel = (orderId: string, caller = 'customer:ada', key = `key-${(keys += 1)}`) =>
  platform.request('POST', `/orders/${orderId}/cancel`, { caller, key });

test('an order is accepted at the prices of now, and says where it will be found', async () => {
  const { status, headers, body } = await place(order(['tea', 3], ['mug', 1]));
  expect(status).toBe(202);
  expect(body).toEqual({
    orderId: expect.any(String),
    status: 'placed',
    version: 1,
    total: { amount: 1950, currency: 'EUR' },
  });
  expect(headers).toMatchObject({
    location: `/orders/${body.orderId as string}`,
    etag: expect.stringMatching(/^"1\./),
  });
  await platform.clock.until(async () => (await platform.events(streamName.order(body.orderId as string))).length > 0);
  expect(await platform.events(streamName.order(body.orderId as string))).toEqual([
    {
      type: 'OrderPlaced',
      data: {
        orderId: body.orderId,
        customerId: 'ada',
        paymentMethod: 'card-visa',
        total: { amount: 1950, currency: 'EUR' },
        lines: [
          { productId: 'tea', quantity: 3, unitPrice: { amount: 250, currency: 'EUR' } },
          { productId: 'mug', quantity: 1, unitPrice: { amount: 1200, currency: 'EUR' } },
        ],
      },
    },
  ]);
  expect(asked.map(({ path, headers: sent }) => ({ path, caller: sent['x-caller'] }))).toEqual([
    { path: '/products?ids=tea,mug', caller: 'service:orders' },
  ]);
});

test('an operator may name the price of an order of the past, a customer may not', async () => {
  const [line] = order(['tea', 3]).lines;
  const body = { ...order(), lines: [{ ...line, unitPrice: { amount: 199, currency: 'USD' } }] };
  const placed = await place({ ...body, customerId: 'ada' }, { caller: 'operator:eve' });
  expect([placed.status, placed.body.total]).toEqual([202, { amount: 597, currency: 'USD' }]);
  const refused = await place(body);
  expect([refused.status, refused.body.errors]).toEqual([
    422,
    [{ pointer: '/body/lines/0/unitPrice', detail: 'Only an operator may name a price; leave it out.' }],
  ]);
});

test('the same request under the same key is one order, at the same time and later', async () => {
  const body = order(['tea', 1]);
  const [first, second] = await Promise.all([place(body, { key: 'k' }), place(body, { key: 'k' })]);
  const third = await place(body, { key: 'k' });
  expect([second.body, third.body]).toEqual([first.body, first.body]);
  const { location, etag } = first.headers;
  expect(third.headers).toMatchObject({ 'idempotent-replay': 'true', location, etag });
  expect(await platform.ports.store.listStreams('order-', '', 10)).toHaveLength(1);
  expect(await place(order(['tea', 2]), { key: 'k' })).toMatchObject({
    status: 422,
    body: { code: 'idempotency-key-reused' },
  });
  expect((await place(body, { key: 'k', caller: 'customer:bob' })).body.orderId).not.toBe(first.body.orderId);
});

test('an import may choose the id of its order, once', async () => {
  const body = { ...order(['tea', 1]), orderId: 'import-1', customerId: 'ada' };
  expect(await place(body, { caller: 'operator:olga' })).toMatchObject({ status: 202, body: { orderId: 'import-1' } });
  expect(await place(body, { caller: 'operator:olga' })).toMatchObject({ status: 409, body: { code: 'order-exists' } });
});

test('a customer may choose an id that nobody guesses, and takes or finds no other', async () => {
  const body = order(['tea', 1]);
  for (const orderId of ['87dcbbc9-2ea3-4ad9-a26a-5ee0b8f7a0f5', '019b2e5c-0b5f-7c1e-8f0a-3d2b1c4e5f60'])
    expect(await place({ ...body, orderId })).toMatchObject({ status: 202, body: { orderId } });
  await place({ ...body, orderId: 'taken', customerId: 'bob' }, { caller: 'operator:olga' });
  const refused = await Promise.all(
    ['taken', 'free', '00000000-0000-0000-0000-000000000000', '2ed6657d-e927-568b-95e1-2665a8aea6a2'].map((orderId) =>
      place({ ...body, orderId }),
    ),
  );
  expect(refused.map(({ status, body: { code, errors } }) => [status, code, errors])).toEqual(
    refused.map(() => [
      422,
      'request-invalid',
      [{ pointer: '/body/orderId', detail: expect.stringContaining('random UUID') }],
    ]),
  );
  expect(await place({ ...body, orderId: 'free', customerId: 'bob' }, { caller: 'operator:olga' })).toMatchObject({
    status: 202,
  });
});

test("other services read an order's stream after a version from any replica, and people may not", async () => {
  await startReplica();
  const orderId = (await place(order(['tea', 1]))).body.orderId as string;
  const read = (id: string, after: number, caller = 'service:order-history') =>
    platform.request('GET', `/orders/${id}/stream?after=${after}`, { caller, replica: 1 });
  expect((await read(orderId, 1)).body).toEqual({ events: [] });
  await cancel(orderId);
  expect((await read(orderId, 0)).body).toMatchObject({ events: [{ streamversion: 1 }, { streamversion: 2 }] });
  expect((await read(orderId, 1)).body).toMatchObject({ events: [{ type: expect.stringContaining('cancelled') }] });
  expect((await read('unknown', 0)).body).toEqual({ events: [] });
  for (const caller of ['customer:ada', 'operator:olga']) expect((await read(orderId, 0, caller)).status).toBe(403);
});

test('a customer orders for themselves, an operator for whom they say', async () => {
  expect(await place({ ...order(['tea', 1]), customerId: 'ada' })).toMatchObject({ status: 202 });
  expect(await place({ ...order(['tea', 1]), customerId: 'bob' })).toMatchObject({
    status: 403,
    body: { code: 'forbidden' },
  });
  expect(await place(order(['tea', 1]), { caller: 'operator:olga' })).toMatchObject({
    status: 422,
    body: { code: 'customer-missing' },
  });
  expect(await place(order(['tea', 1]), { caller: '' })).toMatchObject({ status: 401 });
});

test.each<[string, ReturnType<typeof order>]>([
  ['order-product-unknown', order(['tea', 1], ['ghost', 1])],
  ['product-repeated', order(['tea', 1], ['tea', 2])],
  ['currency-mixed', order(['tea', 1], ['gum', 1])],
  ['order-too-large', order(['yacht', 2])],
  ['request-invalid', order()],
  ['request-invalid', order(...Array.from({ length: 16 }, (_, at): [string, number] => [`p${at}`, 1]))],
  ['request-invalid', order(['tea', 0])],
  ['request-invalid', order(['tea', -1])],
  ['request-invalid', order(['tea', 1.5])],
  ['request-invalid', order(['tea', '1'])],
  ['request-invalid', { ...order(['tea', 1]), paymentMethod: 'card\u0000visa' }],
])('%s: nothing is placed', async (code, body) => {
  expect(await place(body)).toMatchObject({ status: 422, body: { code } });
  expect(await platform.ports.store.listStreams('', '', 10)).toEqual([]);
});

test('an unknown product is named, and can be ordered as soon as it exists', async () => {
  expect((await place(order(['tea', 1], ['ghost', 1]))).body.detail).toContain('ghost');
  products.set('ghost', { amount: 1, currency: 'EUR' });
  expect(await place(order(['tea', 1], ['ghost', 1]))).toMatchObject({ status: 202 });
});

test.each(['down', 'hanging', 'failing'] as const)(
  'while inventory is %s an order is refused for now, and its key stays free',
  async (state) => {
    inventory = state;
    expect(await place(order(['tea', 1]), { key: 'k' })).toMatchObject({
      status: 503,
      headers: { 'retry-after': '1' },
      body: { code: 'service-unavailable' },
    });
    inventory = 'up';
    expect(await place(order(['tea', 1]), { key: 'k' })).toMatchObject({ status: 202 });
  },
);

test('prices are kept for a minute, and dropped when the catalogue says so', async () => {
  const cost = async () => (await place(order(['tea', 1]))).body.total;
  expect(await cost()).toEqual({ amount: 250, currency: 'EUR' });
  products.set('tea', { amount: 300, currency: 'EUR' });
  expect(await cost()).toEqual({ amount: 250, currency: 'EUR' });
  await platform.clock.sleep(60_001);
  expect(await cost()).toEqual({ amount: 300, currency: 'EUR' });
  products.set('tea', { amount: 350, currency: 'EUR' });
  const stamp = {
    id: 'c1',
    source: '/tradewind/inventory',
    partitionkey: 'tea',
    correlationid: 'tea',
    causationid: 'x',
    now: platform.clock.now(),
  };
  await platform.ports.tasks.publish([
    {
      exchange: exchanges.broadcast,
      routingKey: '',
      envelope: encodeCommand({ type: 'CatalogueChanged', data: { productIds: ['tea'] } }, stamp, 'product-tea'),
    },
  ]);
  await platform.clock.sleep(1_000);
  expect(await cost()).toEqual({ amount: 350, currency: 'EUR' });
  expect(asked).toHaveLength(3);
});

test('an order is cancelled once, under a key, by its customer or an operator, and no one else learns of it', async () => {
  const orderId = (await place(order(['tea', 1]))).body.orderId as string;
  expect(await cancel(orderId, 'customer:bob')).toMatchObject({ status: 404, body: { code: 'order-unknown' } });
  expect(await cancel('nothing')).toMatchObject({ status: 404, body: { code: 'order-unknown' } });
  expect(await platform.request('POST', `/orders/${orderId}/cancel`, { caller: 'customer:ada' })).toMatchObject({
    status: 400,
    body: { code: 'idempotency-key-missing' },
  });
  const first = await cancel(orderId, 'customer:ada', 'k');
  expect(first).toMatchObject({
    status: 202,
    headers: { etag: expect.stringMatching(/^"2\./), location: `/orders/${orderId}` },
    body: { orderId, status: 'cancelled', version: 2 },
  });
  expect(await cancel(orderId, 'customer:ada', 'k')).toMatchObject({
    status: 202,
    headers: { 'idempotent-replay': 'true' },
    body: first.body,
  });
  expect(await cancel(orderId, 'operator:olga')).toMatchObject({ status: 200, body: first.body });
});

test('an order is cancelled only if it is still as its customer read it', async () => {
  const { body, headers } = await place(order(['tea', 1]));
  const cancelIf = (tag: string) =>
    platform.request('POST', `/orders/${body.orderId as string}/cancel`, {
      caller: 'customer:ada',
      key: `key-${(keys += 1)}`,
      headers: { 'if-match': tag },
    });
  expect(await cancelIf('"2.a-later-one"')).toMatchObject({ status: 412, body: { code: 'precondition-failed' } });
  expect(await cancelIf(headers['etag'] ?? '')).toMatchObject({ status: 202 });
  expect(await cancelIf(headers['etag'] ?? '')).toMatchObject({ status: 412 });
});

test('an order that another replica placed can be cancelled though this one once found it unknown', async () => {
  expect(await cancel('o9')).toMatchObject({ status: 404 });
  const total = { amount: 250, currency: 'EUR' };
  const placed = {
    orderId: 'o9',
    customerId: 'ada',
    paymentMethod: 'card-visa',
    lines: [{ productId: 'tea', quantity: 1, unitPrice: total }],
    total,
  };
  const stamp = {
    id: 'e9',
    source: '/tradewind/orders',
    partitionkey: 'o9',
    correlationid: 'o9',
    causationid: 'x',
    now: platform.clock.now(),
  };
  await platform.ports.store.append([
    { stream: 'order-o9', expected: 0, events: [encodeEvent({ type: 'OrderPlaced', data: placed }, stamp)] },
  ]);
  expect(await cancel('o9')).toMatchObject({ status: 202 });
});
