import { expect, test } from '@jest/globals';
import { market, setPrices } from '../conformance/market.ts';
import { play } from '../conformance/play.ts';
import type { Fault } from '../plan/faults.ts';
import { createPlan, createRestorePlan, createUsualPlan } from '../plan/plan.ts';

const OCCASIONAL = ['topic-lag', 'freeze', 'database-clock-jump', 'hung-call', 'dead-keys', 'odd-retry-after'];
const target = 'port:market';
const onePrice = setPrices([['tea', 100]]);
const seeds = Array.from({ length: 100 }, (_, seed) => seed);

test('each occasional fault is in some seeds, and changes none of their other faults', () => {
  const { simulated } = market(onePrice);
  const drawn = seeds.map((seed) => createPlan(seed, simulated).faults);
  expect(drawn.flat().map(({ kind }) => kind)).toEqual(expect.arrayContaining(OCCASIONAL));
  expect(drawn.map((faults) => faults.filter(({ kind }) => !OCCASIONAL.includes(kind)))).toEqual(
    seeds.map((seed) => createUsualPlan(seed, simulated).faults),
  );
  const ofRestores = seeds.flatMap((seed) => createRestorePlan(seed, simulated).faults);
  expect(ofRestores.filter(({ kind }) => OCCASIONAL.includes(kind))).toEqual([]);
});

test('a service that freezes has a second replica', () => {
  const { simulated } = market(onePrice);
  const counts = seeds
    .map((seed) => createPlan(seed, simulated))
    .flatMap(({ faults, replicas }) =>
      faults.flatMap((fault) => (fault.kind === 'freeze' ? replicas[fault.replica.service] : [])),
    );
  expect(new Set(counts)).toEqual(new Set([2]));
});

test.each([
  ['catalog', true],
  ['feed', false],
])('a lag of the topic of %s delays a reaction to the catalog: %s', async (service, isDelayed) => {
  const { simulated, offers } = market(onePrice);
  const { breaches, story } = await play(simulated, [{ kind: 'topic-lag', at: 0, service, lagMs: 4_000, ms: 1_000 }]);
  expect(breaches).toEqual([]);
  expect(offers.map(({ atMs }) => atMs > 4_000)).toEqual([isDelayed]);
  expect(story).toContain(`the events of ${service} reach their readers 4 s late, for 1 s`);
});

test.each([
  ['before', 'just before', [20]],
  ['during', 'during', [0]],
  ['after', 'just after', [0]],
] as const)('a process that freezes %s a call has its effect in that order', async (moment, words, seconds) => {
  const { simulated, offers } = market(onePrice);
  const replica = { service: 'feed', index: 0 };
  const fault: Fault = { kind: 'freeze', at: 0, replica, operation: target, calls: 1, moment, ms: 20_000 };
  const { breaches, story } = await play(simulated, [fault]);
  expect(breaches).toEqual([]);
  expect(offers.slice(0, 1).map(({ atMs }) => Math.floor(atMs / 10_000) * 10)).toEqual(seconds);
  expect(story).toContain(`feed stands still for 20 s ${words} market.offer, so that its leases lapse`);
});

test('the second replica takes a command over while the first is frozen', async () => {
  const { simulated, offers } = market(onePrice, { limits: { atOnce: 1 } });
  const faults = [0, 1].map((index): Fault => {
    const replica = { service: 'feed', index };
    return { kind: 'freeze', at: 0, replica, operation: target, calls: 1, moment: 'after', ms: 30_000 };
  });
  const { breaches } = await play(simulated, faults, { replicas: { feed: 2 } });
  expect(breaches).toEqual([]);
  expect(offers.map(({ atMs }) => Math.floor(atMs / 10_000) * 10)).toEqual([0, 10]);
});

test.each([
  [true, 30],
  [undefined, 0],
] as const)(
  "with one database %s, a step of the databases' clock moves the log's by %i s",
  async (oneDatabase, seconds) => {
    const { simulated, offers } = market(onePrice);
    const faults: Fault[] = [{ kind: 'database-clock-jump', at: 0, byMs: 30_000 }];
    const { breaches, story, log = [] } = await play(simulated, faults, oneDatabase && { oneDatabase });
    expect(breaches).toEqual([]);
    expect(story).toContain('the clock of the databases steps forward by 30 s');
    expect(offers).toMatchObject([{ atMs: expect.closeTo(0, -4) }]);
    const [record] = log.filter(({ envelope }) => envelope.type.includes('price-set'));
    expect(Math.round((Number(record?.at) - Date.parse(String(record?.envelope.time))) / 1_000)).toBe(seconds);
  },
);

test('a hung call takes effect although its signal was aborted, and its retry waits for it', async () => {
  const { simulated, offers } = market(onePrice, { deadline: '2s' });
  const { breaches, story } = await play(simulated, [{ kind: 'hung-call', at: 0, target, nth: 1, ms: 20_000 }]);
  expect(breaches).toEqual([]);
  expect(offers.map(({ atMs }) => Math.floor(atMs / 10_000) * 10)).toEqual([20, 20]);
  expect(story).toContainEqual(expect.stringMatching(/^a call of market for .* hangs for 20 s, ignores its signal/));
});

test('a provider with dead keys serves the others meanwhile', async () => {
  const products = ['tea', 'rye', 'oil', 'jam'];
  const visit = setPrices(
    products.map((productId) => [productId, 100]),
    300,
  );
  const { simulated, offers } = market(visit, { limits: { each: { by: 'productId', atOnce: 1 } } });
  const { breaches, story } = await play(simulated, [{ kind: 'dead-keys', at: 0, target, every: 2, ms: 10_000 }]);
  expect(breaches).toEqual([]);
  const late = Object.fromEntries(offers.map(({ productId, atMs }) => [productId, atMs > 10_000]));
  expect(late).toEqual({ tea: true, rye: false, oil: true, jam: false });
  expect(story).toContain('market refuses the calls for tea and for one in 2 other keys, for 10 s');
});

test.each([
  ['zero', 'of 0'],
  ['past', 'in the past'],
] as const)('a command outlasts a Retry-After that is %s', async (wait, words) => {
  const { simulated, offers } = market(onePrice);
  const { breaches, story } = await play(simulated, [{ kind: 'odd-retry-after', at: 0, target, wait, ms: 2_000 }]);
  expect(breaches).toEqual([]);
  expect(offers.map(({ atMs }) => atMs > 2_000)).toEqual([true]);
  expect(story).toContain(`market turns calls away for 2 s, with a Retry-After ${words}`);
});

test.each([300, 2_000, 45_000])(
  "a worker keeps its rate when the databases' clock steps %i ms forward",
  async (byMs) => {
    const prices = setPrices(Array.from({ length: 12 }, (_, at) => [`tea-${at}`, 100] as [string, number]));
    const { simulated, offers } = market(prices, { limits: { perSecond: 4 } });
    const { breaches } = await play(simulated, [{ kind: 'database-clock-jump', at: 100, byMs }], {
      replicas: { feed: 2 },
    });
    expect(breaches).toEqual([]);
    expect(offers).toHaveLength(12);
  },
);
