import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Balancer } from './balancer.ts';
import { isActive } from './eligible.ts';
import type { Endpoint } from './endpoint.ts';
import { roundRobin } from './strategies/round-robin.ts';

const endpoints = (count: number, more: Partial<Endpoint> = {}): Endpoint[] =>
  Array.from({ length: count }, (_, at) => ({ origin: `r${at}`, ...more }));

function open(list: Endpoint[], policy = {}) {
  const time = { now: 0 };
  const changes: string[] = [];
  const doubts: string[] = [];
  const balancer = new Balancer({
    endpoints: list,
    strategy: roundRobin(),
    clock: { elapsed: () => time.now },
    policy,
    onProbeWanted: (origin) => doubts.push(origin),
    onChange: ({ origin, health }) => changes.push(`${origin} ${health.status}`),
  });
  /** Returns the endpoints chosen for the next requests, each of which is answered at once. */
  const chosen = (count: number): string[] =>
    Array.from({ length: count }, () => {
      const attempt = balancer.choose('');
      attempt?.end('answered');
      return attempt?.origin ?? 'nobody';
    }).sort();
  return { balancer, time, changes, doubts, chosen };
}

test('a replica that cannot be reached gets no further request, and is back once it is ready and its time is over', () => {
  const { balancer, time, changes, chosen } = open(endpoints(3), { slowStartMs: 0 });
  balancer.choose('')?.end('unreachable');
  expect(chosen(4)).toEqual(['r1', 'r1', 'r2', 'r2']);
  balancer.observe('r0', 'probe-passed');
  expect(chosen(2)).toEqual(['r1', 'r2']);
  time.now = 1_000;
  balancer.observe('r0', 'probe-passed');
  expect(chosen(3)).toEqual(['r0', 'r1', 'r2']);
  expect(changes).toEqual(['r0 ejected', 'r0 active']);
});

test('one timeout is no reason, three in a row are; an answer between them counts them anew', () => {
  const { balancer, chosen } = open(endpoints(2));
  for (const event of ['timed-out', 'timed-out', 'answered', 'timed-out', 'timed-out'] as const)
    balancer.observe('r0', event);
  expect(chosen(2)).toEqual(['r0', 'r1']);
  balancer.observe('r0', 'timed-out');
  balancer.observe('r0', 'timed-out');
  balancer.observe('r0', 'timed-out');
  expect(chosen(2)).toEqual(['r1', 'r1']);
});

test('whoever fails again stays away longer each time, up to a limit', () => {
  const { balancer, time } = open(endpoints(2), { ejectionMs: 100, maxEjectionMs: 400 });
  const away: number[] = [];
  for (let round = 0; round < 4; round += 1) {
    const begun = time.now;
    balancer.observe('r0', 'unreachable');
    while (balancer.endpoints[0]?.health.status === 'ejected') {
      time.now += 10;
      balancer.observe('r0', 'probe-passed');
    }
    away.push(time.now - begun);
  }
  expect(away).toEqual([100, 200, 400, 400]);
});

test('a replica that came back gets its full share by and by', () => {
  const { balancer, time, chosen } = open(endpoints(2), { slowStartMs: 10_000, ejectionMs: 0 });
  balancer.observe('r0', 'unreachable');
  balancer.observe('r0', 'probe-passed');
  const share = () => chosen(1_100).filter((origin) => origin === 'r0').length;
  expect(share()).toBe(100);
  time.now = 5_000;
  expect(share()).toBeCloseTo(367, -1);
  time.now = 10_000;
  expect(share()).toBe(550);
});

test('with nobody known to be well, all are tried', () => {
  const { balancer, chosen } = open(endpoints(3));
  for (const { origin } of balancer.endpoints) balancer.observe(origin, 'unreachable');
  expect(chosen(3)).toEqual(['r0', 'r1', 'r2']);
});

test('too few active ones are helped by those that fail, not by those that are gone', () => {
  const { balancer, chosen } = open(endpoints(5));
  for (const origin of ['r0', 'r1']) balancer.observe(origin, 'unreachable');
  for (const origin of ['r2', 'r3']) for (let at = 0; at < 3; at += 1) balancer.observe(origin, 'timed-out');
  expect(new Set(chosen(20))).toEqual(new Set(['r2', 'r3', 'r4']));
});

test('the passive one takes over at once, and gives back only when the active one has been stable', () => {
  const { balancer, time, chosen } = open([{ origin: 'active' }, { origin: 'passive', tier: 1 }], {
    failbackMs: 10_000,
  });
  expect(chosen(2)).toEqual(['active', 'active']);
  balancer.observe('active', 'unreachable');
  expect(chosen(2)).toEqual(['passive', 'passive']);
  time.now = 2_000;
  balancer.observe('active', 'probe-passed');
  expect(chosen(2)).toEqual(['passive', 'passive']);
  time.now = 12_000;
  expect(chosen(2)).toEqual(['active', 'active']);
});

test('endpoints that are gone get no request, and what is known of the others stays', () => {
  const { balancer, chosen } = open(endpoints(3));
  balancer.observe('r1', 'unreachable');
  const open1 = balancer.choose('');
  balancer.update([{ origin: 'r1' }, { origin: 'r2' }, { origin: 'r9' }]);
  expect(chosen(2)).toEqual(['r2', 'r9']);
  open1?.end('unreachable');
  expect(balancer.endpoints.map(({ origin, health }) => `${origin} ${health.status}`)).toEqual([
    'r1 ejected',
    'r2 active',
    'r9 active',
  ]);
});

/** Sends requests at a steady rate. Each replica answers after its given time, or never. */
function load(count: number, answersAfter: (at: number, origin: string) => number, forMs: number) {
  const opened = open(endpoints(count));
  const { balancer, time } = opened;
  const waiting: { due: number; end: () => void }[] = [];
  const sent: { at: number; origin: string }[] = [];
  for (const end = time.now + forMs; time.now < end; time.now += 1) {
    for (const each of waiting.splice(0)) {
      if (each.due <= time.now) each.end();
      else waiting.push(each);
    }
    const attempt = balancer.choose('');
    if (!attempt) continue;
    sent.push({ at: time.now, origin: attempt.origin });
    waiting.push({ due: time.now + answersAfter(time.now, attempt.origin), end: () => attempt.end('answered') });
  }
  return { ...opened, sent };
}

test('a replica that hangs gets no more requests after a quarter of a second, and is asked', () => {
  const { sent, doubts, changes } = load(3, (at, origin) => (origin === 'r1' && at > 1_000 ? Infinity : 5), 3_000);
  const last = sent.findLast(({ origin }) => origin === 'r1')?.at ?? 0;
  expect(last).toBeGreaterThan(1_100);
  expect(last).toBeLessThan(1_250);
  expect([doubts, changes]).toEqual([['r1'], []]);
});

test('nobody hangs while all wait for the same, nor where requests usually take long', () => {
  const pause = load(3, (at) => (at > 1_000 && at < 2_000 ? 2_000 - at : 5), 3_000);
  const slow = load(3, () => 300, 3_000);
  expect([pause.doubts, slow.doubts]).toEqual([[], []]);
});

test('one that hung for a moment gets requests again with its first answer', () => {
  const { balancer, doubts } = load(3, (at, origin) => (origin === 'r1' && at > 1_000 ? Infinity : 5), 2_000);
  expect(doubts).toEqual(['r1']);
  expect(balancer.endpoints[1]).toMatchObject({ silent: true, health: { status: 'active' } });
  balancer.observe('r1', 'probe-passed');
  expect(balancer.endpoints[1]).toMatchObject({ silent: false });
});

test('a probe without an answer counts only if others did answer meanwhile, and this replica nothing at all', () => {
  const { balancer, time, changes } = open(endpoints(2));
  const probes = (between: () => void) => {
    for (let at = 0; at < 3; at += 1) {
      const begun = time.now;
      time.now += 500;
      between();
      balancer.observeSilence('r0', begun, true);
    }
  };
  probes(() => undefined);
  probes(() => {
    balancer.observe('r0', 'answered');
    balancer.observe('r1', 'answered');
  });
  expect(changes).toEqual([]);
  probes(() => balancer.observe('r1', 'probe-passed'));
  expect(changes).toEqual(['r0 ejected']);
});

test('a replica ten times slower gets less than a hundredth of the requests, and its share when it is as fast again', () => {
  const { sent, changes } = load(3, (at, origin) => (origin === 'r1' && at < 5_000 ? 100 : 10), 25_000);
  const share = (from: number, to: number) => {
    const then = sent.filter(({ at }) => at >= from && at < to);
    return then.filter(({ origin }) => origin === 'r1').length / then.length;
  };
  expect(share(1_000, 5_000)).toBeLessThan(0.01);
  expect(share(20_000, 25_000)).toBeGreaterThan(0.3);
  expect(changes).toEqual([]);
});

test.each(['timed-out', 'given-up', 'answered'] as const)(
  'a replica that hung has its full share after the slow start, although the requests that waited there ended late as %s',
  (end) => {
    const { balancer, time, chosen } = open(endpoints(3));
    chosen(60);
    const waiting = Array.from({ length: 18 }, () => balancer.choose('')).filter((attempt) => {
      if (attempt?.origin !== 'r1') attempt?.end('answered');
      return attempt?.origin === 'r1';
    });
    balancer.observe('r1', 'probe-failed');
    balancer.observe('r1', 'probe-failed');
    time.now = 5_000;
    for (const attempt of waiting) attempt?.end(end);
    balancer.observe('r1', 'probe-passed');
    time.now = 10_000;
    expect(chosen(30).filter((origin) => origin === 'r1')).toHaveLength(10);
  },
);

test('one that drains gets no request, has done nothing wrong, and is back when it is ready', () => {
  const { balancer, chosen, time } = open(endpoints(2));
  balancer.observe('r0', 'draining');
  expect(chosen(2)).toEqual(['r1', 'r1']);
  balancer.observe('r0', 'unreachable');
  time.now += 1;
  balancer.observe('r0', 'probe-passed');
  expect(balancer.endpoints[0]?.health).toMatchObject({ status: 'active', ejections: 0 });
  balancer.observe('r0', 'draining');
  balancer.observe('r1', 'draining');
  expect(new Set(chosen(40))).toEqual(new Set(['r0', 'r1']));
});

test('one that has hardly any room left gets few requests', () => {
  const { balancer, chosen } = open(endpoints(2));
  balancer.report('r0', { inFlight: 60, limit: 100 });
  expect(chosen(4)).toEqual(['r0', 'r0', 'r1', 'r1']);
  balancer.report('r0', { inFlight: 97, limit: 100 });
  expect(chosen(110).filter((origin) => origin === 'r0')).toHaveLength(10);
});

test('a single endpoint is never ejected', () => {
  const { balancer, changes } = open(endpoints(2));
  balancer.observe('r0', 'unreachable');
  balancer.update(endpoints(1));
  balancer.observe('r0', 'unreachable');
  expect(balancer.endpoints[0]?.health.status).toBe('active');
  expect(changes).toEqual(['r0 ejected']);
});

test('whatever happens, somebody well gets the request where there is somebody well', async () => {
  const event = fc.constantFrom(
    ...(['answered', 'timed-out', 'unreachable', 'probe-passed', 'probe-failed', 'draining'] as const),
  );
  const steps = fc.array(fc.record({ at: fc.nat(4), event, ms: fc.nat(2_000) }), { maxLength: 60 });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 5 }), steps, (count, happened) => {
      const { balancer, time } = open(endpoints(count), { minActiveShare: 0 });
      for (const { at, event, ms } of happened) {
        time.now += ms;
        balancer.observe(`r${at}`, event);
        const attempt = balancer.choose('');
        const active = balancer.endpoints.filter(isActive).map(({ origin }) => origin);
        expect(active.length ? active : balancer.endpoints.map(({ origin }) => origin)).toContain(attempt?.origin);
        attempt?.end('answered');
      }
      expect(balancer.endpoints.map(({ inFlight }) => inFlight)).toEqual(Array.from({ length: count }, () => 0));
    }),
    { seed: 1, numRuns: 200 },
  );
});

test('a replica that hangs up gets no request until it answers a probe, unless it is the last of its tier', () => {
  const { balancer, doubts, chosen } = open([...endpoints(2), { origin: 'standby', tier: 1 }]);
  const earlier = balancer.choose('');
  balancer.observeHangUp('r0');
  earlier?.end('answered');
  balancer.observeHangUp('r1');
  expect([earlier?.origin, doubts, chosen(2)]).toEqual(['r0', ['r0'], ['r1', 'r1']]);
  balancer.observe('r0', 'probe-passed');
  expect(chosen(4)).toContain('r0');
});

test('a replica that is ejected tells the requests that still wait there, in whatever order others have ended', async () => {
  await fc.assert(
    fc.property(fc.shuffledSubarray([0, 1, 2, 3, 4]), (ended) => {
      const { balancer } = open(endpoints(2));
      const told: number[] = [];
      const attempts = [0, 1, 2, 3, 4].map((number) => {
        const attempt = balancer.choose('', new Set(['r1']));
        attempt?.whenStuck(() => told.push(number));
        return attempt;
      });
      for (const number of ended) attempts[number]?.end('given-up');
      balancer.observe('r0', 'unreachable');
      expect([...told, ...ended].sort()).toEqual([0, 1, 2, 3, 4]);
    }),
  );
});

test('the last request to a replica is remembered, and for two minutes if the replica has gone', () => {
  const { balancer, time, chosen } = open(endpoints(2));
  time.now = 5;
  chosen(2);
  balancer.update(endpoints(1));
  time.now = 120_000;
  expect(Object.fromEntries(balancer.lastRequests)).toEqual({ r0: 5, r1: 5 });
  time.now = 120_006;
  expect(Object.fromEntries(balancer.lastRequests)).toEqual({ r0: 5 });
});
