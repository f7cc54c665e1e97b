import { beforeEach, expect, test } from '@jest/globals';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { IdempotencyKey, RouteResponse } from '@tradewind/chassis/http/route.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { IdempotentResponses } from './idempotent-responses.ts';
import { newEvent, expectStream, storedResponse } from './conformance/harness.ts';
import { KeyDigests } from './key-digest.ts';
import { memoryEventStore } from './memory/store.ts';
import { storeErrors, type EventStore } from './port.ts';

const clock = new VirtualClock();
const key = { scope: 'customer:1 POST /orders', key: 'k', fingerprint: 'f' };
const replay = { 'idempotent-replay': 'true' };

let store: EventStore;
let worked: number;

beforeEach(() => {
  store = memoryEventStore({ topic: 't', name: 'test', clock });
  worked = 0;
});

/** Handles a test request that appends one event slowly. */
function place(once: IdempotentResponses, given: IdempotencyKey = key): Promise<RouteResponse> {
  return once.respondOnce(given, clock.now(), async (keep) => {
    worked += 1;
    const mine = worked;
    await clock.sleep(10);
    const response = { status: 202, headers: { location: `/orders/${mine}` }, body: { id: mine } };
    await store.append([{ stream: 's', expected: 'any', events: [newEvent(mine)] }], { response: keep(response) });
    return response;
  });
}

test('the same request, at the same time or later, gets the first answer and has no second effect', async () => {
  const once = new IdempotentResponses(store);
  const answers = await Promise.all([place(once), place(once), place(once)]);
  const first = { status: 202, headers: { location: '/orders/1' }, body: { id: 1 } };
  const repeated = { ...first, headers: { ...first.headers, ...replay } };
  expect(answers).toEqual([first, repeated, repeated]);
  expect(await place(new IdempotentResponses(store))).toEqual(repeated);
  await expectStream(store, 's', [1]);
});

test('of the same request at two processes at once, one has an effect and both get its answer', async () => {
  const answers = await Promise.all([place(new IdempotentResponses(store)), place(new IdempotentResponses(store))]);
  expect(answers.map((answer) => answer.headers?.location)).toEqual(['/orders/1', '/orders/1']);
  expect(worked).toBe(2);
  await expectStream(store, 's', [1]);
});

test('a request that meets what its twin at another process did gets the answer of that one', async () => {
  const create = (once: IdempotentResponses, delayMs: number) =>
    once.respondOnce(key, clock.now(), async (keep) => {
      await clock.sleep(delayMs);
      const [stream] = await store.load([{ stream: 's' }]);
      if (stream?.events.length) throw new Problem('product-exists', 'It is there already.');
      const response = { status: 201 };
      await store.append([{ stream: 's', expected: 0, events: [newEvent(1)] }], { response: keep(response) });
      return response;
    });
  const twins = [create(new IdempotentResponses(store), 1), create(new IdempotentResponses(store), 10)];
  expect((await Promise.all(twins)).map(({ status }) => status)).toEqual([201, 201]);
});

test('while nobody can tell whether a request was answered before, it is not refused', async () => {
  const once = new IdempotentResponses({
    ...store,
    findResponse: () => Promise.reject(storeErrors.error('store-unavailable')),
  });
  const meetsItself = once.respondOnce(key, clock.now(), () =>
    Promise.reject(new Problem('order-exists', 'It is there already.')),
  );
  await expect(meetsItself).rejects.toMatchObject({ code: 'store-unavailable' });
});

test('another request under the same key is a problem, at the same time, later, and at another process', async () => {
  const once = new IdempotentResponses(store);
  const other = { ...key, fingerprint: 'other' };
  const first = place(once);
  const problem = async (work: Promise<RouteResponse>) =>
    work.then(
      () => undefined,
      (error: unknown) => (error instanceof Problem ? error.code : error),
    );
  const elsewhere = place(new IdempotentResponses(store), other);
  expect(await problem(place(once, other))).toBe('idempotency-key-reused');
  expect(await problem(elsewhere)).toBe('idempotency-key-reused');
  expect(await problem(place(once, other))).toBe('idempotency-key-reused');
  expect((await first).status).toBe(202);
  await expectStream(store, 's', [1]);
});

test('keys of another scope, and other keys, are others', async () => {
  const once = new IdempotentResponses(store);
  await Promise.all([
    place(once),
    place(once, { ...key, scope: 'customer:2 POST /orders' }),
    place(once, { ...key, key: 'k2' }),
  ]);
  expect(worked).toBe(3);
});

test('work that fails leaves the key free', async () => {
  const once = new IdempotentResponses(store);
  await expect(once.respondOnce(key, clock.now(), () => Promise.reject(new Error('no')))).rejects.toThrow('no');
  expect((await place(once)).headers).toEqual({ location: '/orders/1' });
});

test('an answer without headers or body is repeated without', async () => {
  const once = new IdempotentResponses(store);
  const empty = () =>
    once.respondOnce(key, clock.now(), async (keep) => {
      await store.append([], { response: keep({ status: 204 }) });
      return { status: 204 };
    });
  expect(await empty()).toEqual({ status: 204 });
  expect(await empty()).toMatchObject({ status: 204, headers: replay });
});

test('without the secret of its store, the digest on an event confirms no guess at the key or at the request', () => {
  const digestUnder = (secret: string) => {
    const [write] = new KeyDigests(secret).mark(
      [{ stream: 's', expected: 0, events: [newEvent()] }],
      storedResponse('k'),
    );
    return write?.events[0]?.keydigest ?? '';
  };
  const [one, other] = [digestUnder('one'), digestUnder('other')];
  expect(one.slice(0, 12)).not.toBe(other.slice(0, 12));
  expect(one.slice(12)).not.toBe(other.slice(12));
});
