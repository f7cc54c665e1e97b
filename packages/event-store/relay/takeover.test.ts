import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { Scheduler } from '@tradewind/chassis/scheduler/scheduler.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { logErrors } from '@tradewind/log/port.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { newEvent, task, TOPIC } from '../conformance/harness.ts';
import { memoryEventStore } from '../memory/store.ts';
import { startRelay, type RelayOptions } from './relay.ts';

/** How the leader's calls to a server behave once the fault has begun. */
type Link = 'works' | 'hangs' | 'refuses';

interface Fault {
  database: Link;
  brokers: Link;
  /** How long the leader's publishes take before the fault. */
  publishMs?: number;
}

const WRITE_EVERY_MS = 50;
/**
 * The times at which the fault begins. Each falls at another phase of the leader's renewals and the standby's polls.
 */
const MOMENTS_MS = Array.from({ length: 12 }, (_, n) => 6_000 + n * 170);

test.each<[string, number, Fault]>([
  ['is killed or hangs', 3, { database: 'hangs', brokers: 'hangs' }],
  ['is cut off', 3, { database: 'refuses', brokers: 'refuses' }],
  ['is cut off from its database', 3, { database: 'refuses', brokers: 'works' }],
  ['is cut off from its brokers', 3, { database: 'works', brokers: 'refuses' }],
  ['hangs in a publish', 3, { database: 'works', brokers: 'hangs' }],
  ['hangs in a publish after one of 0.6 s', 3, { database: 'works', brokers: 'hangs', publishMs: 600 }],
  ['is killed or hangs beside a slow broker', 3, { database: 'hangs', brokers: 'hangs', publishMs: 2_500 }],
  ['hangs in a publish after one of 2.5 s', 13, { database: 'works', brokers: 'hangs', publishMs: 2_500 }],
])('when the leading relay %s, another publishes within %i s, and nothing is lost', async (_, seconds, fault) => {
  const pauses = [];
  for (const moment of MOMENTS_MS) pauses.push(...(await measureTakeover(fault, moment)));
  expect(Math.max(...pauses)).toBeLessThanOrEqual(seconds * 1_000);
});

/** Returns how long a call waits that is made this long after a server has become slow. */
type Slowness = (sinceMs: number) => number;
interface SlowServers {
  database?: Slowness;
  broker?: Slowness;
}
const stutters = (stallMs: number, runsMs: number) => (sinceMs: number) =>
  Math.max(0, stallMs - (sinceMs % (stallMs + runsMs)));

test.each<[string, Slowness]>([
  ['stands still for 2.5 s of each 3', stutters(2_500, 500)],
  ['stands still for 2.5 s of each 2.6', stutters(2_500, 100)],
  ['stands still for 20 s of each 25', stutters(20_000, 5_000)],
  ['takes 0.4 s for each statement', () => 400],
  ['takes 3 s for each statement', () => 3_000],
])('while the database %s, the leader stays, and publishes each row once', async (_, database) => {
  expect(await runSlowly({ database })).toMatchObject({ takeovers: [], repeated: 0 });
});

test('while the log stands still for 4 s of each 5, the leader stays, and publishes each row once', async () => {
  expect(await runSlowly({ broker: stutters(4_000, 1_000) })).toEqual({ takeovers: [], repeated: 0 });
});

test('beside such a broker that cannot be probed, the lead moves only in the first stalls', async () => {
  const { takeovers } = await runSlowly({ broker: stutters(4_000, 1_000), probes: false });
  expect(takeovers.filter((atMs) => atMs > 10_000)).toEqual([]);
});

test.each<[string, number, SlowServers]>([
  ['quick servers', 3, {}],
  ['a database that stutters', 15, { database: stutters(2_500, 500) }],
  ['a database that takes 1 s for each statement', 9, { database: () => 1_000 }],
  ['a database that has stood still before', 3, { database: (sinceMs) => Math.max(0, 50_000 - sinceMs) }],
  ['a log that stutters', 13, { broker: stutters(4_000, 1_000) }],
])('a leader that dies beside %s is replaced within %i s', async (_, seconds, servers) => {
  const { takeovers } = await runSlowly({ ...servers, diesAtMs: 60_000 });
  expect(takeovers).toHaveLength(1);
  expect(takeovers[0]! - 60_000).toBeLessThanOrEqual(seconds * 1_000);
});

test.each([1, 2])('while the broker is away for all of %i relays, the lead mostly stays with one', async (count) => {
  const [clock, wakeup, random] = [new VirtualClock(), localWakeup(), seededRandom(count)];
  const store = memoryEventStore({ topic: TOPIC, name: 'test', clock, wakeup });
  await store.append([{ stream: 's', expected: 0, events: [newEvent(1)] }]);
  let attempts = 0;
  const away = {
    publish() {
      attempts += 1;
      return Promise.reject(logErrors.error('log-unavailable', 'The connection was refused.'));
    },
  };
  const registries = Array.from({ length: count }, () => new Registry());
  const relays = registries.map((metrics) =>
    startRelay({ name: 'test', outbox: store, log: away, tasks: away, wakeup, clock, random, metrics, logger: silent }),
  );
  const total = async (name: string) => {
    const all = await Promise.all(registries.map((each) => each.getSingleMetric(name)!.get()));
    const ofLog = all.flatMap(({ values }) => values).filter(({ labels }) => labels['lane'] === 'log');
    return ofLog.reduce((sum, { value }) => sum + value, 0);
  };
  const SECONDS = 600;
  let withoutLeader = 0;
  for (let second = 0; second < SECONDS; second += 1) {
    await clock.sleep(1_000);
    if ((await total('outbox_leader')) === 0) withoutLeader += 1;
  }
  await Promise.all(relays.map((relay) => relay.stop()));
  expect(withoutLeader / SECONDS).toBeLessThan(0.1);
  expect(await total('outbox_takeovers_total')).toBeLessThan(SECONDS / 20);
  expect(attempts).toBeLessThan(SECONDS);
  expect((await store.backlog('log')).rows).toBe(1);
});

test.each([
  [1, 35, 10_000],
  [2, 70, 10_000],
  [2, 10, 10_000],
  [3, 35, 10_000],
  [2, 35, Infinity],
])(
  '%i relays empty their outbox into a broker that takes %i rows a second and times out after %d ms',
  async (count, perSecond, timeoutMs) => {
    const ROWS = 3_000;
    const [clock, wakeup, random] = [new VirtualClock(), localWakeup(), seededRandom(count)];
    const store = memoryEventStore({ topic: TOPIC, name: 'test', clock, wakeup });
    const write = () => {
      const events = Array.from({ length: ROWS }, (_, n) => newEvent(n));
      return Promise.all(events.map((event) => store.append([{ stream: 's', expected: 'any', events: [event] }])));
    };
    const versions = new Set<unknown>();
    let [publishers, isSlow, largestPage] = [0, true, 0];
    const log: RelayOptions['log'] = {
      async publish(_, messages) {
        if (!isSlow) {
          largestPage = Math.max(largestPage, messages.length);
          return [];
        }
        const deadline = clock.now() + timeoutMs;
        publishers += 1;
        try {
          for (const { envelope } of messages) {
            await clock.sleep((1_000 * publishers) / perSecond);
            if (clock.now() > deadline) throw logErrors.error('log-unavailable', 'The publish timed out.');
            versions.add(envelope.streamversion);
          }
          return [];
        } finally {
          publishers -= 1;
        }
      },
    };
    await write();
    const shared = { name: 'test', outbox: store, log, tasks: { publish: async () => undefined }, logger: silent };
    const relays = Array.from({ length: count }, () =>
      startRelay({ ...shared, wakeup, clock, random, metrics: new Registry() }),
    );
    await clock.sleep(60_000 + (1_500 * ROWS) / perSecond);
    const left = (await store.backlog('log')).rows;
    isSlow = false;
    await write();
    await clock.sleep(30_000);
    await Promise.all(relays.map((relay) => relay.stop()));
    expect({ left, largestPage }).toEqual({ left: 0, largestPage: 500 });
    expect([...versions]).toEqual(Array.from({ length: ROWS }, (_, n) => n + 1));
  },
);

test('a resting relay that keeps its leases renews them, also after a renewal has failed, and scans nothing else', async () => {
  const [real, wakeup, metrics] = [new VirtualClock(), localWakeup(), new Registry()];
  const scheduler = new Scheduler(real, { keepsLeases: true });
  const store = memoryEventStore({ topic: TOPIC, name: 'test', clock: real, wakeup });
  let [calls, failures] = [0, 0];
  const outbox = before(async () => {
    calls += 1;
    if (failures-- > 0) throw new Error('The connection was reset.');
  }, store);
  const brokers = { log: memoryLog({ clock: real }), tasks: { publish: async () => undefined } };
  const runtime = { clock: scheduler.clock, random: seededRandom(1), metrics, logger: silent };
  const relay = startRelay({ ...brokers, ...runtime, name: 'test', outbox, wakeup });
  scheduler.restAfter(0);
  await real.sleep(5_100);
  calls = 0;
  await real.sleep(10_000);
  expect(calls).toBe(20);
  failures = 2;
  await real.sleep(10_000);
  expect((await metrics.getSingleMetric('outbox_leader')!.get()).values.map(({ value }) => value)).toEqual([1, 1]);
  await Promise.all([relay.stop(), brokers.log.close()]);
});

/** Runs three relays under load for two minutes beside slow servers. @returns when the lead of the log moved */
async function runSlowly(given: SlowServers & { diesAtMs?: number; probes?: boolean }) {
  const [clock, wakeup, random] = [new VirtualClock(), localWakeup(), seededRandom(1)];
  const store = memoryEventStore({ topic: TOPIC, name: 'test', clock, wakeup });
  const [slowAt, healed] = [clock.now() + 3_000, Promise.withResolvers<void>()];
  const [takeovers, published]: [number[], string[]] = [[], []];
  let newestEpoch = 1;
  const acquireLease: typeof store.acquireLease = async (lane, holder, ttlMs) => {
    const epoch = await store.acquireLease(lane, holder, ttlMs);
    if (lane === 'log' && epoch === newestEpoch + 1) newestEpoch = takeovers.push(clock.now() - slowAt) + 1;
    return epoch;
  };
  const log: RelayOptions['log'] = {
    async publish(_, messages) {
      published.push(...messages.map(({ envelope }) => envelope.id));
      return [];
    },
  };
  const shared = { name: 'test', wakeup, clock, random, logger: silent };
  const relays = [given.diesAtMs, undefined, undefined].map((diesAtMs = Infinity, index) => {
    const through = (slowness?: Slowness) => async () => {
      if (clock.now() - slowAt >= diesAtMs) await healed.promise;
      // After a stall, the standbys are answered first.
      await clock.sleep(clock.now() < slowAt ? index : (slowness?.(clock.now() - slowAt) ?? 0) + 3 - index);
    };
    return startRelay({
      ...shared,
      metrics: new Registry(),
      outbox: before(through(given.database), { ...store, acquireLease }),
      log: before(through(given.broker), log),
      probeLog: given.probes === false ? undefined : through(given.broker),
      tasks: { publish: async () => undefined },
    });
  });
  for (let n = 1; n <= 240; n += 1, await clock.sleep(500))
    await store.append([{ stream: 's', expected: 'any', events: [newEvent(n)] }]);
  await clock.until(async () => (await store.backlog('log')).rows === 0);
  const result = { takeovers: [...takeovers], repeated: published.length - new Set(published).size };
  healed.resolve();
  await Promise.all(relays.map((relay) => relay.stop()));
  return result;
}

/** Runs two relays with their default settings under load. @returns virtual ms from the fault to the takeover, for each lane */
async function measureTakeover({ database, brokers, publishMs = 0 }: Fault, momentMs: number): Promise<number[]> {
  const [clock, wakeup, random] = [new VirtualClock(), localWakeup(), seededRandom(momentMs)];
  const store = memoryEventStore({ topic: TOPIC, name: 'test', clock, wakeup });
  const [log, tasks] = [memoryLog({ clock }), memoryTasks({ clock, random })];
  await log.ensureTopics([{ name: TOPIC, partitions: 1 }]);
  await tasks.declare({
    exchanges: [{ name: 'commands', kind: 'direct' }],
    queues: [{ name: 'q' }],
    bindings: [{ exchange: 'commands', queue: 'q', pattern: 'route-1' }],
  });
  const start = (ports: Pick<RelayOptions, 'outbox' | 'log' | 'tasks'>) =>
    startRelay({ ...ports, name: 'test', wakeup, clock, random, metrics: new Registry(), logger: silent });
  let written = 0;
  const writeUntil = async (done: () => boolean) => {
    for (const end = clock.now() + 60_000; !done() && clock.now() < end; await clock.sleep(WRITE_EVERY_MS)) {
      written += 1;
      await store.append([{ stream: 's', expected: 'any', events: [newEvent(written)] }], { tasks: [task(1)] });
    }
  };

  const faultAt = clock.now() + momentMs;
  const healed = Promise.withResolvers<void>();
  let isHealed = false;
  const through = (link: Link, delayMs: number) => async () => {
    if (delayMs > 0) await clock.sleep(delayMs);
    if (clock.now() < faultAt || isHealed) return;
    if (link === 'hangs') await healed.promise;
    if (link === 'refuses') throw logErrors.error('log-unavailable', 'The connection was refused.');
  };
  const leader = start({
    outbox: before(through(database, 0), store),
    log: before(through(brokers, publishMs), log),
    tasks: before(through(brokers, publishMs), tasks),
  });
  // The first slow publish outlasts a lease, so the other relay joins after it.
  await writeUntil(() => clock.now() >= faultAt - 2_000);
  const tookOverAt: { log?: number; tasks?: number } = {};
  const note = (lane: 'log' | 'tasks') => async () => void (tookOverAt[lane] ??= clock.now());
  const standby = start({ outbox: store, log: before(note('log'), log), tasks: before(note('tasks'), tasks) });
  await writeUntil(() => tookOverAt.log !== undefined && tookOverAt.tasks !== undefined);

  isHealed = true;
  healed.resolve();
  await clock.until(async () => (await store.backlog('log')).rows + (await store.backlog('tasks')).rows === 0);
  await Promise.all([leader.stop(), standby.stop()]);
  const versions = (await log.read(TOPIC, 0, 0, 100_000)).map(({ envelope }) => envelope.streamversion);
  expect([...new Set(versions)]).toEqual(Array.from({ length: written }, (_, n) => n + 1));
  expect((await tasks.depths())[0]?.ready).toBeGreaterThanOrEqual(written);
  await Promise.all([log.close(), tasks.close()]);
  const pauses = [tookOverAt.log ?? Infinity, tookOverAt.tasks ?? Infinity].map((at) => at - faultAt);
  expect(Math.min(...pauses)).toBeGreaterThanOrEqual(0);
  return pauses;
}

const silent = pino({ level: 'silent' });

/** Wraps a port so that `step` runs before each of its calls. */
function before<Port extends object>(step: () => Promise<void>, port: Port): Port {
  return new Proxy(port, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return async (...args: unknown[]) => {
        await step();
        return member.apply(target, args);
      };
    },
  });
}
