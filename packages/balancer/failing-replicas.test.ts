import { describe, expect, test } from '@jest/globals';
import type { HttpRequest } from '@tradewind/chassis/http/client.ts';
import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { answer, open } from './conformance/replicas.ts';
import { strategyNames } from './strategies/strategy.ts';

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
