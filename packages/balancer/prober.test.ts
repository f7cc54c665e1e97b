import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { createServicesClient, type ServicesClient } from './services-client.ts';

let endpoints: { origin: string; tier?: number }[];
let clock: VirtualClock;
let client: ServicesClient;
let probed: string[];
let statuses: Record<string, number | 'hangs'>;

beforeEach(() => {
  [clock, probed, statuses] = [new VirtualClock(), [], {}];
  endpoints = [{ origin: 'a' }, { origin: 'b' }, { origin: 'standby', tier: 1 }];
  const answer = (origin: string) => {
    const status = statuses[origin] ?? 200;
    if (status === 'hangs') return new Promise<never>(() => undefined);
    return Promise.resolve({ status, headers: {}, body: Buffer.from('{}') });
  };
  client = createServicesClient({
    http: { send: ({ service }) => answer(service) },
    probes: { send: ({ service }) => (probed.push(service), answer(service)) },
    endpointsOf: () => endpoints,
    clock,
    random: seededRandom(1),
    logger: systemLogger({ level: 'silent' }),
  });
});
afterEach(() => client.close());

const call = (path = '/orders') =>
  client.send({ service: 'orders', method: 'GET', path, headers: {}, deadline: clock.now() + 1_000 });
const stateOf = (origin: string) => client.endpoints()['orders']?.find((each) => each.origin === origin);

/** Counts the probes of an endpoint during some time, in which a call is made at the start of each pause. */
async function countProbes(origin: string, { forMs, pauseMs = forMs, path = '/orders' }: Calls): Promise<number> {
  probed = [];
  for (let passed = 0; passed < forMs; passed += pauseMs) await Promise.all([call(path), clock.sleep(pauseMs)]);
  return probed.filter((each) => each === origin).length;
}

interface Calls {
  forMs: number;
  pauseMs?: number;
  path?: string;
}

test('replicas are probed four times a second under load, twice between rare calls, and hardly when unused', async () => {
  expect(await countProbes('a', { forMs: 10_000, pauseMs: 100 })).toBeGreaterThan(35);
  const betweenRareCalls = await countProbes('a', { forMs: 10_000 });
  expect(betweenRareCalls).toBeGreaterThan(17);
  expect(betweenRareCalls).toBeLessThan(24);
  expect(await countProbes('a', { forMs: 60_000, pauseMs: 3_000, path: '/health/ready' })).toBeLessThan(9);
});

test('a replica that hangs between rare calls gets no requests after 0.8 s', async () => {
  await countProbes('a', { forMs: 3_000 });
  statuses.b = 'hangs';
  await clock.sleep(800);
  expect(stateOf('b')?.silent).toBe(true);
});

test('the first call to an unused service finds a hung replica at once', async () => {
  await countProbes('a', { forMs: 30_000 });
  statuses.b = 'hangs';
  await Promise.all([call(), clock.sleep(210)]);
  expect(stateOf('b')?.silent).toBe(true);
});

test('a replica that has left an unused service is not probed any more', async () => {
  await Promise.all([call(), clock.sleep(30_000)]);
  endpoints = [{ origin: 'b' }, { origin: 'c' }];
  probed = [];
  await clock.sleep(30_000);
  expect(new Set(probed)).toEqual(new Set(['b', 'c']));
});

test('a standby is probed seldom, until a replica that serves fails', async () => {
  expect(await countProbes('standby', { forMs: 15_000, pauseMs: 100 })).toBe(2);
  statuses.b = 503;
  expect(await countProbes('standby', { forMs: 3_000, path: '/health/ready' })).toBeGreaterThan(8);
  expect(stateOf('b')?.health.status).toBe('ejected');
});
