import { expect, test } from '@jest/globals';
import { httpErrors, type HttpRequest } from '@tradewind/chassis/http/client.ts';
import { Registry } from 'prom-client';
import type { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { answer, open } from './conformance/replicas.ts';

test('a service that is down sees a few calls now and then, and all of them soon after it is back', async () => {
  let status = 503;
  const { clock, client, arrived, ask } = open(1, () => Promise.resolve(answer(status)));
  const askFor = async (ms: number) => {
    const answers = [];
    for (const end = clock.now() + ms; clock.now() < end; await clock.sleep(10)) answers.push(await ask());
    return answers;
  };
  expect(new Set(await askFor(3_000))).toEqual(new Set([503, 'breaker-open']));
  arrived.length = 0;
  await askFor(10_000);
  expect(arrived.length).toBeLessThan(60);
  expect(client.services()['shop']?.refused['breaker-open']).toBeGreaterThan(900);
  status = 200;
  await askFor(1_100);
  expect(new Set(await askFor(1_000))).toEqual(new Set([200]));
  await client.close();
});

test('a breaker that is open when the calls end closes after 30 s', async () => {
  const { clock, client } = open(1, async () => answer(503));
  const ask = () =>
    client.send({ service: 'shop', method: 'GET', path: '/', headers: {}, deadline: clock.now() + 1_000 });
  for (let call = 0; call < 20; call += 1) await ask();
  await clock.sleep(29_000);
  expect(client.services()['shop']?.breaker).toBe('open');
  await clock.sleep(1_000);
  expect(client.services()['shop']?.breaker).toBe('closed');
  await client.close();
});

test('metrics count how often a replica was ejected and a breaker opened', async () => {
  const metrics = new Registry();
  const serve = (origin: string) =>
    origin === 'shop-0' ? Promise.reject(httpErrors.error('http-unreachable')) : Promise.resolve(answer(200));
  const { client, ask } = open(2, serve, { metrics });
  for (let at = 0; at < 4; at += 1) expect(await ask()).toBe(200);
  expect(await metrics.metrics()).toContain('balancer_ejections_total{service="shop"} 1');
  await client.close();
  const down = open(1, () => Promise.resolve(answer(503)), { metrics: new Registry() });
  for (let at = 0; at < 30; at += 1) await down.ask();
  expect(down.client.services()['shop']?.openings).toBe(1);
  await down.client.close();
});

test('a service that answers some calls gets all of them', async () => {
  let calls = 0;
  const { clock, client, ask } = open(1, () => Promise.resolve(answer((calls += 1) % 5 ? 503 : 200)));
  for (let at = 0; at < 500; at += 1) {
    expect(await ask()).not.toBe('breaker-open');
    await clock.sleep(10);
  }
  await client.close();
});

test('a service that hangs leaves room for the others', async () => {
  const serve = (origin: string) =>
    origin === 'shop-0' ? new Promise<never>(() => undefined) : Promise.resolve(answer(200));
  const { client, ask } = open(1, serve, { maxInFlight: 5 });
  const hanging = Array.from({ length: 5 }, () => ask());
  expect(await ask()).toBe('bulkhead-full');
  expect(await ask({ service: 'other' })).toBe(200);
  expect(await Promise.all(hanging)).toEqual(Array.from({ length: 5 }, () => 'http-timeout'));
  expect(client.services()['shop']).toMatchObject({ inFlight: 0, limit: 5, refused: { 'bulkhead-full': 1 } });
  await client.close();
});

test('a request within its share gets in beside those that fill the limit, as far as the reserve goes', async () => {
  const { client, ask } = open(1, () => new Promise<never>(() => undefined), { maxInFlight: 5 });
  const modest = { isWithinShare: true };
  const answers = await Promise.all([{}, {}, {}, {}, {}, {}, modest, modest].map((each) => ask(each)));
  expect(answers.slice(4)).toEqual(['http-timeout', 'bulkhead-full', 'http-timeout', 'bulkhead-full']);
  await client.close();
});

test('a read that waits at a replica is answered by another; a write waits', async () => {
  const { clock, client, ask } = open(2, async (origin, time) => {
    await time.sleep(origin === 'shop-0' ? 2_000 : 5);
    return answer(200);
  });
  const timed = async (request: Partial<HttpRequest>) => {
    const begun = clock.now();
    expect(await ask(request)).toBe(200);
    return clock.now() - begun;
  };
  expect(await timed({})).toBeLessThan(300);
  expect(await timed({})).toBeLessThan(300);
  expect(await timed({ method: 'POST' })).toBe(2_000);
  expect(client.services()['shop']?.repeats).toEqual({ hedge: 1, retry: 0 });
  await client.close();
});

test('a slow read is not sent to a replica that stands by', async () => {
  const endpoints = [{ origin: 'shop-0' }, { origin: 'shop-1', tier: 1 }];
  let asked = 0;
  const serve = async (_origin: string, time: VirtualClock) => {
    await time.sleep((asked += 1) % 10 === 0 ? 150 : 5);
    return answer(200);
  };
  const { client, arrived, ask } = open(2, serve, { endpointsOf: () => endpoints });
  for (let at = 0; at < 60; at += 1) expect(await ask()).toBe(200);
  expect(new Set(arrived)).toEqual(new Set(['shop-0']));
  expect(client.services()['shop']?.repeats.hedge).toBe(0);
  await client.close();
});

test('when nearly everything fails, repeats stay below a fifth of the requests and what was saved up', async () => {
  let calls = 0;
  const { clock, client, arrived, ask } = open(3, () => Promise.resolve(answer((calls += 1) % 8 ? 503 : 200)));
  for (let at = 0; at < 3_000; at += 1) {
    await ask();
    await clock.sleep(1);
  }
  expect(arrived.length).toBeGreaterThan(3_400);
  expect(arrived.length).toBeLessThanOrEqual(1.2 * 3_000 + 200);
  await client.close();
});

test('replicas that are all slow do not hand what they work on from one to the next', async () => {
  const { clock, client, arrived, ask } = open(4, async () => {
    await clock.sleep(2_000);
    return answer(200);
  });
  const askAll = (count: number, ms: number) =>
    Array.from({ length: count }, () => ask({ method: 'PUT', repeatable: true, deadline: clock.now() + ms }));
  await Promise.all([...askAll(40, 300), ...askAll(1_000, 5_000)]);
  await client.close();
  expect(arrived.length).toBeLessThanOrEqual(1_040 + 200);
});

test('a replica that refuses is no reason to fail a read', async () => {
  const { client, ask } = open(2, (origin) => Promise.resolve(answer(origin === 'shop-0' ? 429 : 200)));
  expect(await Promise.all([ask(), ask(), ask({ method: 'POST' })])).toEqual([200, 200, 429]);
  await client.close();
});

test('without replicas, calls are refused at once and nothing is sent; a new replica gets the next call', async () => {
  let endpoints = [{ origin: 'old-0' }, { origin: 'old-1' }];
  const { clock, client, arrived, ask } = open(0, () => Promise.resolve(answer(200)), { endpointsOf: () => endpoints });
  await ask();
  [endpoints, arrived.length] = [[], 0];
  const began = clock.now();
  const write = { service: 'shop', method: 'POST', path: '/', headers: {}, deadline: began + 10_000 };
  for (let calls = 0; calls < 100; calls += 1)
    await expect(client.send(write)).rejects.toMatchObject({
      code: 'http-unreachable',
      message: 'no replica of shop is ready',
    });
  expect({ waited: clock.now() - began, arrived }).toEqual({ waited: 0, arrived: [] });
  expect(client.endpoints()).toEqual({ shop: [] });
  endpoints = [{ origin: 'new' }];
  expect([await ask(), arrived]).toEqual([200, ['new']]);
  await client.close();
});

test('a write that may have arrived is not reported as unsent when the last replica goes', async () => {
  let endpoints = [{ origin: 'old' }];
  const interrupt = () => Promise.reject(httpErrors.error('http-interrupted'));
  const { clock, client, ask } = open(0, interrupt, { endpointsOf: () => endpoints });
  const write = ask({ method: 'POST', repeatable: true });
  await clock.sleep(10); // The request pauses before its second attempt.
  endpoints = [];
  expect([await ask(), await write]).toEqual(['http-unreachable', 'http-timeout']);
  await client.close();
});
