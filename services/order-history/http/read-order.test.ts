import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { Handler, RawResponse } from '@tradewind/chassis/http/raw.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { OrderEvents, type OrderOutcome, type PublishedEvent } from '../conformance/order-events.ts';
import { startHistory, type History } from '../conformance/start-history.ts';

let clock: VirtualClock;
let history: History;
/** The events in the store of orders, the paths that orders was asked for, and how it answers. */
let stored: PublishedEvent[];
let asked: string[];
let orders: Handler | undefined;

const json = (status: number, body: object): Promise<RawResponse> =>
  Promise.resolve({ status, headers: {}, body: JSON.stringify(body) });

const workingOrders: Handler = ({ path }) => {
  asked.push(path);
  const [, id, after] = /^\/orders\/(.+)\/stream\?after=(\d+)$/.exec(path) ?? [];
  const stream = stored.map(({ envelope }) => envelope).filter(({ subject }) => subject === `order-${id}`);
  return json(200, { events: stream.slice(Number(after)) });
};

beforeEach(async () => {
  clock = new VirtualClock();
  [stored, asked, orders] = [[], [], workingOrders];
  history = await startHistory(
    clock,
    createInProcessHttpClient(() => orders, clock),
  );
});
afterEach(() => history.stop());

/** Stores an order of the customer c1 in orders. @returns its events, of which the log has none yet */
function store(orderId: string, outcome: OrderOutcome): PublishedEvent[] {
  const { published } = new OrderEvents().order(orderId, 'c1', outcome);
  stored.push(...published);
  return published;
}

const publish = (events: PublishedEvent[]) => history.publish(events);

/**
 * Sends a GET.
 * @returns the response, and how much virtual time it took
 */
async function get(path: string, headers: Record<string, string> = {}) {
  const began = clock.now();
  const request = { method: 'GET', path, headers: { 'x-caller': 'customer:c1', ...headers }, body: Buffer.from('') };
  const answer = await history.handler(request);
  const body = JSON.parse(answer.body.toString()) as Record<string, unknown>;
  return { status: answer.status, etag: answer.headers['etag'] ?? '', body, ms: clock.now() - began };
}

const counted = () => history.metrics.getSingleMetricAsString('tradewind_history_plain_reads_total');

test('a new order is shown as soon as the view has it, and the list has it from then on', async () => {
  const events = store('o1', 'placed');
  clock.after(20, () => void publish(events));
  expect(await get('/orders/o1')).toMatchObject({ status: 200, body: { status: 'placed', version: 1 }, ms: 20 });
  expect((await get('/orders')).body).toMatchObject({ items: [{ orderId: 'o1' }] });
  expect(await counted()).toContain('{outcome="waited"} 1');
});

test('a cancellation is shown although the view had the order as open', async () => {
  const events = store('o1', 'cancelled');
  await publish(events.slice(0, 2));
  clock.after(20, () => void publish(events.slice(2)));
  expect(await get('/orders/o1')).toMatchObject({ status: 200, body: { status: 'cancelled', version: 2 }, ms: 30 });
});

test('a settled order costs orders nothing, and an open one whose view is current one request and no wait', async () => {
  await publish([...store('o1', 'confirmed'), ...store('o2', 'cancelled'), ...store('o3', 'placed')]);
  for (const id of ['o1', 'o2', 'o3']) expect(await get(`/orders/${id}`)).toMatchObject({ status: 200, ms: 0 });
  expect(asked).toEqual(['/orders/o3/stream?after=1']);
});

test.each<[OrderOutcome, number]>([
  ['placed', 0],
  ['confirmed', 0],
  ['confirmed', 1],
  ['declined', 0],
  ['declined', 1],
])('a view that is far behind shows a %s order as it will later, from version %d', async (outcome, version) => {
  const own = store('o1', outcome).filter(({ envelope }) => envelope.subject === 'order-o1');
  await publish(own.slice(0, version));
  const read = async () => [await get('/orders/o1'), await get('/orders/o1/events')];
  const early = await read();
  await publish(own.slice(version));
  expect(early).toEqual((await read()).map(({ body }) => ({ status: 200, etag: expect.any(String), body, ms: 450 })));
  expect(await counted()).toContain('{outcome="folded"} 2');
});

test("an unknown order and another customer's are the same 404 without a wait, wherever the view stands", async () => {
  await publish([...store('o1', 'confirmed'), ...store('o2', 'placed'), ...store('o3', 'cancelled').slice(0, 2)]);
  store('o4', 'placed');
  for (const id of ['o1', 'o2', 'o3', 'o4', 'o9'])
    for (const path of [`/orders/${id}`, `/orders/${id}/events`]) {
      expect(await get(path, { 'x-caller': 'customer:c2' })).toMatchObject({
        status: 404,
        body: { code: 'order-unknown', detail: `There is no order ${id}.` },
        ms: 0,
      });
      expect(asked.splice(0)).toEqual([`/orders/${id}/stream?after=0`]);
    }
});

const future = { type: 'tradewind.order.confirmed.v99', data: {} };
test.each<[string, Handler | undefined]>([
  ['is down', undefined],
  ['refuses', () => json(503, { code: 'service-unavailable' })],
  ['is of an earlier release', () => json(404, { code: 'route-unknown' })],
  ['is of a later release', () => json(200, { events: [future] })],
  ['is another server', () => Promise.resolve({ status: 200, headers: {}, body: '<html>' })],
])('while orders %s, reads show the view, which gets a moment for a new order', async (_, failing) => {
  orders = failing;
  await publish(store('o1', 'placed'));
  expect(await get('/orders/o1')).toMatchObject({ status: 200, body: { status: 'placed' }, ms: 0 });
  expect(await get('/orders/o9')).toMatchObject({ status: 404, body: { code: 'order-unknown' }, ms: 200 });
  clock.after(20, () => void publish(store('o2', 'placed')));
  expect(await get('/orders/o2')).toMatchObject({ status: 200, ms: 20 });
  expect(await counted()).toContain('{outcome="unchecked"} 3');
  expect(await history.service.unreadyReasons()).toEqual([]);
});

test("while orders hangs, reads show the view after half a second, or half of their caller's time", async () => {
  orders = () => new Promise(() => undefined);
  await publish(store('o1', 'placed'));
  expect(await get('/orders/o1')).toMatchObject({ status: 200, ms: 500 });
  expect(await get('/orders/o9')).toMatchObject({ status: 404, ms: 1_950 });
  expect(await get('/orders/o1', { 'x-deadline': String(clock.now() + 200) })).toMatchObject({ status: 200, ms: 100 });
});

test('while orders and the view are both slow, a new order is waited for, and not called unknown', async () => {
  orders = (request) => clock.sleep(800).then(() => workingOrders(request));
  const events = store('o1', 'placed');
  clock.after(1_020, () => void publish(events));
  expect(await get('/orders/o1/events')).toMatchObject({ status: 200, ms: 1_020 });
});

test('without the address of orders, the view gets a moment for a new order', async () => {
  await history.stop();
  history = await startHistory(clock);
  clock.after(20, () => void publish(store('o1', 'placed')));
  expect(await get('/orders/o1')).toMatchObject({ status: 200, ms: 20 });
  expect(await get('/orders/o9')).toMatchObject({ status: 404, ms: 200 });
});

test("an order's ETag is a minVersion in each of its forms", async () => {
  await publish(store('o1', 'placed'));
  const { etag } = await get('/orders/o1');
  const bare = etag.slice(1, -1);
  for (const form of [etag, bare, `W/${etag}`, `W/${bare}`, `"${bare}-gzip"`, '"1"', 'W/"1"', '1'])
    for (const path of ['/orders/o1', '/orders/o1/events']) {
      const status = async (tag: string) => (await get(`${path}?minVersion=${encodeURIComponent(tag)}`)).status;
      expect([form, await status(form), await status(form.replace('1', '2'))]).toEqual([form, 200, 503]);
    }
});

test('what is neither a version nor an ETag is refused as minVersion', async () => {
  const digest = 'a'.repeat(22);
  for (const wrong of [
    '"0"',
    '""',
    '"1',
    '1"',
    '"1.5"',
    '*',
    digest,
    `0.${digest}`,
    `"2147483648.${digest}"`,
    '"1","2"',
  ])
    expect([wrong, await get(`/orders/o1?minVersion=${encodeURIComponent(wrong)}`)]).toMatchObject([
      wrong,
      { status: 422, body: { errors: [{ pointer: '/query/minVersion' }] } },
    ]);
});

test('OpenAPI allows an integer or an ETag as minVersion', async () => {
  const { paths } = (await get('/openapi.json')).body as { paths: Record<string, { get: { parameters: object[] } }> };
  for (const path of ['/orders/{orderId}', '/orders/{orderId}/events'])
    expect(paths[path]?.get.parameters).toContainEqual({
      name: 'minVersion',
      in: 'query',
      required: false,
      description: expect.stringContaining('`ETag`'),
      schema: {
        anyOf: [
          { type: 'integer', minimum: 1, maximum: 2 ** 31 - 1 },
          { type: 'string', pattern: expect.any(String) },
        ],
      },
    });
});
