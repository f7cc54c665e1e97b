import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { consumerGroups } from '@tradewind/contracts/topology.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { START_TIME, OrderEvents, type OrderOutcome, type PublishedEvent } from './conformance/order-events.ts';
import { startHistory, type History } from './conformance/start-history.ts';

let clock: VirtualClock;
let history: History;

beforeEach(async () => {
  clock = new VirtualClock();
  history = await startHistory(clock);
});
afterEach(() => history.stop());

const publish = (events: PublishedEvent[]) => history.publish(events);
const metric = (name: string) => history.metrics.getSingleMetricAsString(name);

async function ask(
  path: string,
  { caller = 'operator:olga', method = 'GET', ...headers }: Record<string, string> = {},
) {
  const answer = await history.handler({
    method,
    path,
    headers: { 'x-caller': caller, ...headers },
    body: Buffer.from(''),
  });
  const text = answer.body.toString();
  return {
    status: answer.status,
    headers: answer.headers,
    text,
    body: (text.startsWith('{') ? JSON.parse(text) : undefined) as Record<string, unknown>,
  };
}

/** Publishes all events of orders and waits until they are visible. */
async function given(...orders: [string, string, OrderOutcome][]): Promise<void> {
  const story = new OrderEvents();
  for (const order of orders) story.order(...order);
  await publish(story.published);
}

const ids = (body: Record<string, unknown>) => (body.items as { orderId: string }[]).map(({ orderId }) => orderId);

test('an order is shown with its version in the ETag, to its customer and to operators', async () => {
  await given(['o1', 'c1', 'confirmed']);
  for (const caller of ['operator:olga', 'customer:c1', 'service:gateway'])
    expect(await ask('/orders/o1', { caller })).toMatchObject({
      status: 200,
      headers: { etag: expect.stringMatching(/^"2\./) },
      body: {
        orderId: 'o1',
        status: 'confirmed',
        saga: 'ended',
        version: 2,
        placedAt: new Date(START_TIME).toISOString(),
        total: { amount: 1205, currency: 'EUR' },
      },
    });
});

test("another customer's order is as unknown as one that does not exist", async () => {
  await given(['o1', 'c1', 'confirmed']);
  const [others, nobodys] = [
    await ask('/orders/o1', { caller: 'customer:c2' }),
    await ask('/orders/o9', { caller: 'customer:c2' }),
  ];
  expect([others.status, nobodys.status]).toEqual([404, 404]);
  expect(others.body).toMatchObject({ code: 'order-unknown', detail: 'There is no order o1.' });
  expect(await ask('/orders/o1/events', { caller: 'customer:c2' })).toMatchObject({
    status: 404,
    body: { code: 'order-unknown' },
  });
});

test('who asks for a version is answered the moment it is folded', async () => {
  const { published } = new OrderEvents().order('o1', 'c1', 'confirmed');
  const began = clock.now();
  clock.after(20, () => void publish(published.slice(0, 2)));
  expect(await ask('/orders/o1?minVersion=1')).toMatchObject({
    status: 200,
    headers: { etag: expect.stringMatching(/^"1\./) },
    body: { status: 'placed' },
  });
  expect(clock.now()).toBe(began + 20);
  // These events follow closely, so they are folded once the log has paused for 10 ms.
  clock.after(30, () => void publish(published.slice(2)));
  expect(await ask('/orders/o1?minVersion=2')).toMatchObject({
    status: 200,
    body: { status: 'confirmed', version: 2 },
  });
  expect(clock.now()).toBe(began + 60);
  expect(await ask('/orders/o1?minVersion=1')).toMatchObject({ status: 200, body: { version: 2 } });
  expect(clock.now()).toBe(began + 60);
  expect(await ask('/orders/o1?minVersion=9')).toMatchObject({ status: 503 });
  expect(await metric('view_waits_total')).toContain('{view="orders",outcome="arrived"} 3');
  expect(await metric('view_waits_total')).toContain('{view="orders",outcome="behind"} 1');
});

test('the audit trail too is waited for, by who just wrote', async () => {
  const began = clock.now();
  clock.after(20, () => void publish(new OrderEvents().order('o1', 'c1', 'placed').published));
  const trail = await ask('/orders/o1/events?minVersion=1');
  expect([trail.status, trail.body.items, clock.now()]).toEqual([
    200,
    expect.arrayContaining([expect.objectContaining({ event: expect.any(String) })]),
    began + 20,
  ]);
});

test('a version that does not come within two seconds is read-model-behind, never an older view nor unknown', async () => {
  await given(['o1', 'c1', 'placed']);
  for (const path of ['/orders/o1?minVersion=2', '/orders/o9?minVersion=1', '/orders/o1/events?minVersion=2']) {
    const began = clock.now();
    expect(await ask(path)).toMatchObject({
      status: 503,
      headers: { 'retry-after': '1' },
      body: { code: 'read-model-behind' },
    });
    expect(clock.now()).toBe(began + 2_000);
  }
});

test.each(['?minVersion=1', ''])(
  'a customer cannot tell an order of somebody else from one that is not there, asked with "%s"',
  async (query) => {
    await given(['o1', 'c1', 'confirmed']);
    const answers = await Promise.all(
      ['/orders/o1', '/orders/o9', '/orders/o1/events', '/orders/o9/events'].map(async (path) => {
        const began = clock.now();
        const { status, headers, body } = await ask(`${path}${query}`, { caller: 'customer:c2' });
        return JSON.stringify([
          status,
          headers['retry-after'],
          { ...body, instance: '' },
          clock.now() - began,
        ]).replaceAll(/o[19]/g, 'ID');
      }),
    );
    expect(new Set(answers).size).toBe(1);
    expect(answers[0]).toContain(query ? 'read-model-behind' : 'order-unknown');
  },
);

test('nobody waits longer than their caller does', async () => {
  const began = clock.now();
  await ask('/orders/o9?minVersion=1', { 'x-deadline': String(began + 300) });
  expect(clock.now()).toBe(began + 250);
});

test('customers list their own orders, operators all, newest first', async () => {
  await given(['o1', 'c1', 'confirmed'], ['o2', 'c2', 'declined'], ['o3', 'c1', 'placed']);
  expect(ids((await ask('/orders')).body)).toEqual(['o3', 'o2', 'o1']);
  expect(ids((await ask('/orders?customerId=c2')).body)).toEqual(['o2']);
  expect(ids((await ask('/orders?status=confirmed')).body)).toEqual(['o1']);
  expect(ids((await ask('/orders', { caller: 'customer:c1' })).body)).toEqual(['o3', 'o1']);
  expect(ids((await ask('/orders?customerId=c1&status=placed', { caller: 'customer:c1' })).body)).toEqual(['o3']);
  expect(await ask('/orders?customerId=c2', { caller: 'customer:c1' })).toMatchObject({
    status: 403,
    body: { code: 'forbidden' },
  });
  const { items } = (await ask('/orders')).body as { items: { placedAt: string }[] };
  const middle = encodeURIComponent(items[1]?.placedAt ?? '');
  expect(ids((await ask(`/orders?placedAfter=${middle}`)).body)).toEqual(['o3']);
  expect(ids((await ask(`/orders?placedBefore=${middle.replace('Z', encodeURIComponent('+00:00'))}`)).body)).toEqual([
    'o1',
  ]);
});

test('pages follow one another by cursor, and the last has none', async () => {
  await given(['o1', 'c1', 'placed'], ['o2', 'c1', 'placed'], ['o3', 'c1', 'placed']);
  const first = (await ask('/orders?limit=2')).body;
  const second = (await ask(`/orders?limit=2&cursor=${first.nextCursor as string}`)).body;
  expect([ids(first), ids(second), second.nextCursor]).toEqual([['o3', 'o2'], ['o1'], undefined]);
});

test('a cursor that is not one of ours is cursor-invalid', async () => {
  await given(['o1', 'c1', 'placed'], ['o2', 'c1', 'placed']);
  const cursor = (await ask('/orders?limit=1')).body.nextCursor as string;
  const forged = [
    'x',
    '%00',
    'bzEuMQ',
    `${cursor}A`,
    `${cursor}%3D`,
    Buffer.from('o1.01.o2').toString('base64url'),
    Buffer.from('o1.1.../etc').toString('base64url'),
  ];
  for (const each of forged) {
    const answer = await ask(`/orders?cursor=${each}`);
    expect([each, answer.status, answer.body.code]).toEqual([
      each,
      422,
      each === '%00' ? 'request-invalid' : 'cursor-invalid',
    ]);
  }
});

test('what does not fit the schema is request-invalid', async () => {
  const wrong = [
    'limit=0',
    'limit=101',
    'limit=1.5',
    'limit=x',
    'limit=1&limit=2',
    'status=lost',
    'placedAfter=yesterday',
    'placedAfter=2026-13-01T00:00:00Z',
    'customerId=a%20b',
    'colour=red',
  ];
  for (const query of wrong) expect([query, (await ask(`/orders?${query}`)).status]).toEqual([query, 422]);
  for (const version of ['0', '-1', '1e309', '2147483648', '1.5', 'x'])
    expect([version, (await ask(`/orders/o1?minVersion=${version}`)).status]).toEqual([version, 422]);
  expect((await ask('/orders/a%20b')).status).toBe(422);
});

test('the audit trail is JSON, and a table for people', async () => {
  await given(['o1', 'c1', 'confirmed']);
  const json = await ask('/orders/o1/events', { caller: 'customer:c1' });
  expect(json.body).toMatchObject({
    orderId: 'o1',
    items: expect.arrayContaining([
      expect.objectContaining({ event: 'PaymentTaken', stream: 'payment-o1', version: 1 }),
    ]),
  });
  expect((json.body.items as unknown[]).length).toBe(14);
  for (const accept of ['text/plain', 'text/*;q=0.9, application/json;q=0.5', 'text/plain;q=1, */*;q=0.1']) {
    const text = await ask('/orders/o1/events', { accept });
    expect(text.headers['content-type']).toBe('text/plain; charset=utf-8');
    expect(text.text).toContain('Payment of EUR 12.05 taken (charge-1)');
  }
  for (const accept of ['*/*', 'application/json, text/plain', 'text/html, */*;q=0.8'])
    expect((await ask('/orders/o1/events', { accept })).headers['content-type']).toBe('application/json');
  expect(await ask('/orders/o1/events', { accept: 'image/png' })).toMatchObject({
    status: 406,
    body: { code: 'not-acceptable' },
  });
});

test('events that the log has twice have no second effect, and are counted', async () => {
  const { published } = new OrderEvents().order('o1', 'c1', 'declined').unrelated();
  await publish([...published, ...published]);
  expect((await ask('/orders/o1/events')).body.items).toHaveLength(14);
  expect((await ask('/history/counts')).body).toMatchObject({
    orders: { placed: 0, confirmed: 0, cancelled: 1 },
    sagas: { ended: 1 },
  });
  expect(await metric('view_events_total')).toContain('{view="audit-trail",outcome="applied"} 14');
  expect(await metric('order_settlement_seconds')).toContain('_count{status="cancelled"} 1');
});

test('an order that settles long after it was placed is timed from there', async () => {
  const { published } = new OrderEvents().order('o1', 'c1', 'confirmed');
  const late = published.findIndex(({ envelope }) => envelope.type.startsWith('tradewind.order.confirmed'));
  await publish(published.slice(0, late));
  const time = new Date(START_TIME + 7_000).toISOString();
  await publish(published.slice(late).map(({ topic, envelope }) => ({ topic, envelope: { ...envelope, time } })));
  const text = await metric('order_settlement_seconds');
  expect(text).toContain('order_settlement_seconds_sum{status="confirmed"} 7\n');
  expect(text).toContain('order_settlement_seconds_count{status="confirmed"} 1\n');
});

test('an order that a restore has lost is counted, but neither shown nor listed', async () => {
  const story = new OrderEvents().order('o1', 'c1', 'placed');
  const data = { orderId: 'o2', customerId: 'c1', reason: 'step-timed-out' } as const;
  story.publish('tradewind.orders', 'order-o2', { type: 'OrderCancelled', data });
  await publish(story.published);
  expect((await ask('/history/counts')).body).toMatchObject({ orders: { placed: 1, cancelled: 1 } });
  expect((await ask('/orders/o2')).status).toBe(404);
  expect((await ask('/orders?limit=1')).body).toEqual({ items: [expect.objectContaining({ orderId: 'o1' })] });
});

const futured = ({ envelope, topic }: PublishedEvent): PublishedEvent => ({
  topic,
  envelope: { ...envelope, id: `${envelope.id}-future`, type: envelope.type.replace(/\.v\d+$/, '.v9') },
});

test('an order with an event from the future waits in both views, and goes on once that is dropped', async () => {
  const story = new OrderEvents().order('o1', 'c1', 'confirmed').order('o2', 'c2', 'confirmed');
  const [placed, ...rest] = story.published;
  await publish([placed!, futured(rest.find(({ topic }) => topic === placed!.topic)!), ...rest]);
  expect((await ask('/orders/o2')).body).toMatchObject({ saga: 'ended' });
  expect(await ask('/orders/o1')).toMatchObject({ status: 200, body: { status: 'placed', version: 1 } });
  expect((await ask('/orders/o1?minVersion=2')).status).toBe(503);
  await release(consumerGroups.history);
  expect((await ask('/orders/o1?minVersion=2')).body).toMatchObject({ status: 'confirmed' });
  // The trail is still held up: a plain read shows what it has, and a read that names a version does not.
  expect((await ask('/orders/o1/events')).body.items).toHaveLength(6);
  expect((await ask('/orders/o1/events?minVersion=2')).body).toMatchObject({ code: 'read-model-behind' });
  await release(consumerGroups.trail);
  expect((await ask('/orders/o1/events')).body.items).toHaveLength(14);
});

/** Drops a group's first parked record, and waits until the others are redriven. */
async function release(group: string): Promise<void> {
  const { lot } = history;
  const [first] = await lot.list(group, { limit: 1 });
  expect(first).toMatchObject({ key: 'orders/o1', code: 'message-from-the-future' });
  await lot.drop(group, first!.id, { by: 'ada', reason: 'a test', at: 0 });
  await lot.redrive(group);
  await clock.until(async () => (await lot.standing(group)).records === 0);
}
