import { describe, expect, test } from '@jest/globals';
import { httpErrors, type HttpRequest } from '@tradewind/chassis/http/client.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { RawResponse } from '@tradewind/chassis/http/raw.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../test/virtual-clock.ts';
import { createServicesClient, type ServicesClientOptions } from './services-client.ts';
import { strategyNames } from './strategies/strategy.ts';

const answer = (status: number): RawResponse => ({ status, headers: {}, body: '' });

/** Services with replicas `NAME-0`, …, each of which answers requests as `serve` says, and is ready. */
function open(
  replicas: number,
  serve: (origin: string, clock: VirtualClock) => Promise<RawResponse>,
  more: Partial<ServicesClientOptions> = {},
) {
  const clock = new VirtualClock();
  const arrived: string[] = [];
  const handlers = (origin: string) => async (request: { path: string }) => {
    if (request.path === '/health/ready') return answer(200);
    arrived.push(origin);
    return serve(origin, clock);
  };
  const known = new Map<string, { origin: string }[]>();
  const endpointsOf = (service: string) => {
    const endpoints =
      known.get(service) ?? Array.from({ length: replicas }, (_, at) => ({ origin: `${service}-${at}` }));
    known.set(service, endpoints);
    return endpoints;
  };
  const http = createInProcessHttpClient(handlers, clock);
  const client = createServicesClient({
    http,
    probes: http,
    endpointsOf,
    clock,
    random: seededRandom(1),
    logger: systemLogger({ level: 'silent' }),
    ...more,
  });
  const ask = (request: Partial<HttpRequest> = {}) =>
    client
      .send({ service: 'shop', method: 'GET', path: '/', headers: {}, deadline: clock.now() + 10_000, ...request })
      .then(
        ({ status }) => status,
        (error: { code: string }) => error.code,
      );
  return { clock, client, arrived, ask };
}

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

describe.each(strategyNames)('with %s', (strategy) => {
  /** Sends requests one after another, from many clients unless `request` names one. @returns their statuses */
  async function askMany(
    { ask, clock }: ReturnType<typeof open>,
    count: number,
    { everyMs = 1, ...request }: Partial<HttpRequest> & { everyMs?: number } = {},
  ) {
    const statuses = [];
    for (let at = 0; at < count; at += 1) {
      statuses.push(await ask({ client: `10.0.0.${at % 100}`, ...request }));
      await clock.sleep(everyMs);
    }
    return statuses;
  }
  /**
   * Creates three replicas, each of which answers with the status that `statusOf` gives. Errors come sooner than
   * answers.
   */
  const openThree = (statusOf: (origin: string) => number) =>
    open(
      3,
      async (origin, clock) => {
        const status = statusOf(origin);
        if (status === 200) await clock.sleep(5);
        return answer(status);
      },
      { strategy },
    );
  const ejections = ({ client }: ReturnType<typeof open>) => client.services()['shop']?.ejections;

  test.each([
    { status: 500, everyMs: 1 },
    { status: 500, everyMs: 100 },
    { status: 500, everyMs: 1_000 },
    { status: 503, everyMs: 1 },
    { status: 500, everyMs: 1, client: '10.0.0.1' },
    { status: 500, everyMs: 1, method: 'POST', repeatable: true },
  ])('a replica that passes its probes and fails requests is ejected, and no caller notices: %j', async (row) => {
    const { status, ...request } = row;
    let broken: string | undefined;
    const shop = openThree((origin) => ((broken ??= origin) === origin ? status : 200));
    const statuses = await askMany(shop, 100, request);
    shop.arrived.length = 0;
    statuses.push(...(await askMany(shop, 100, request)));
    expect(new Set(statuses)).toEqual(new Set([200]));
    expect(shop.arrived.filter((origin) => origin === broken).length).toBeLessThanOrEqual(5);
    await shop.client.close();
  });

  test('a replica that is well again gets its share, and one error does not eject it', async () => {
    let errors = Infinity;
    const shop = openThree((origin) => (origin === 'shop-0' && (errors -= 1) >= 0 ? 500 : 200));
    await askMany(shop, 100);
    errors = 0;
    await askMany(shop, 300, { everyMs: 50 });
    const before = ejections(shop);
    errors = 1;
    shop.arrived.length = 0;
    await askMany(shop, 100);
    expect(shop.arrived.filter((origin) => origin === 'shop-0').length).toBeGreaterThan(20);
    expect(ejections(shop)).toBe(before);
    await shop.client.close();
  });

  test('two of three replicas that fail are both ejected', async () => {
    const shop = openThree((origin) => (origin === 'shop-2' ? 200 : 500));
    await askMany(shop, 150);
    expect((await askMany(shop, 100)).filter((status) => status !== 200).length).toBeLessThanOrEqual(5);
    await shop.client.close();
  });

  test.each([1, 0.5, 0.1])('no replica is ejected when each fails a share of %d of its requests', async (share) => {
    const random = seededRandom(share);
    const shop = openThree(() => (random.next() < share ? 500 : 200));
    await askMany(shop, 1_000);
    await askMany(shop, 500, { client: '10.0.0.1' });
    expect(ejections(shop)).toBe(0);
    expect(shop.arrived.length).toBeLessThanOrEqual(1_500 * 1.2 + 200);
    await shop.client.close();
  });

  test.each(['GET', 'POST'])('no replica is ejected for a client whose %s fails everywhere', async (method) => {
    let status = 200;
    const shop = openThree(() => status);
    for (let round = 0; round < 100; round += 1) {
      status = 500;
      expect(await shop.ask({ method, client: '192.0.2.1' })).toBe(500);
      status = 200;
      await askMany(shop, 2);
    }
    expect(ejections(shop)).toBe(0);
    await shop.client.close();
  });
});

test('a write that is answered with 500 goes nowhere else, unless it has no second effect', async () => {
  const { client, arrived, ask } = open(3, () => Promise.resolve(answer(500)));
  expect([await ask({ method: 'POST' }), arrived.length]).toEqual([500, 1]);
  expect([await ask({ method: 'POST', repeatable: true }), arrived.length]).toEqual([500, 3]);
  await client.close();
});

test('a write that one replica fails and another refuses is not reported as refused', async () => {
  let calls = 0;
  const { client, ask } = open(2, () => Promise.resolve(answer((calls += 1) === 1 ? 500 : 503)));
  expect(await ask({ method: 'POST', repeatable: true })).toBe('http-timeout');
  await client.close();
});

test('a replica that sheds load is not ejected', async () => {
  const overloaded = mapErrorToProblem(new Problem('overloaded', 'There are too many requests.')).response;
  const { client, ask } = open(2, (origin) => Promise.resolve(origin === 'shop-0' ? overloaded : answer(200)));
  for (let at = 0; at < 100; at += 1) expect(await ask()).toBe(200);
  expect(client.services()['shop']?.ejections).toBe(0);
  await client.close();
});

test('the standby takes over from a replica that answers 500', async () => {
  const endpoints = [{ origin: 'active' }, { origin: 'standby', tier: 1 }];
  const serve = (origin: string) => Promise.resolve(answer(origin === 'active' ? 500 : 200));
  const { client, arrived, ask } = open(2, serve, { endpointsOf: () => endpoints });
  for (let at = 0; at < 100; at += 1) expect(await ask()).toBe(200);
  expect(arrived.filter((origin) => origin === 'active').length).toBeLessThan(20);
  await client.close();
});
