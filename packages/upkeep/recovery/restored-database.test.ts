import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { get } from '@tradewind/core/http/route.ts';
import { part } from '@tradewind/core/parts/custom.ts';
import { post } from '@tradewind/core/routes/post.ts';
import type { SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import { service, type DeclaredService } from '@tradewind/core/services/service.ts';
import { view } from '@tradewind/core/views/view.ts';
import { ContinuityGuard } from '@tradewind/event-store/continuity/guard.ts';
import { beginRecovery, endRecovery, findMismatch } from '@tradewind/event-store/continuity/recovery.ts';
import { memoryContinuity, MemoryIdentity } from '@tradewind/event-store/memory/continuity.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { logErrors, type Log } from '@tradewind/log/port.ts';
import { unreadableRecord } from '@tradewind/log/unreadable.ts';
import { contract } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { takeSnapshot } from '@tradewind/simulation/faults/snapshot.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';

const seat = z.object({ showId: z.string() });
const seats = contract('seats', { commands: { Sell: seat }, events: { Sold: seat.extend({ number: z.number() }) } });
const show = aggregate(seats, 'show', {
  id: 'showId',
  initial: { sold: 0 },
  decide: { Sell: ({ showId }, { sold }) => seats.Sold({ showId, number: sold + 1 }) },
  evolve: { Sold: (_, { number }) => ({ sold: number }) },
});
const seatsService = service(seats, [show, post('/sales', seats.Sell)]);
const sales = view('sales', {
  from: [seats],
  row: z.object({ showId: z.string(), number: z.number() }),
  key: 'showId',
  on: { Sold: (_, sold) => sold },
});
const reports = service(contract('reports'), [sales, get('/sales/{showId}', sales)]);

const TOPIC = 'tradewind.seats';
const BEHIND = ['store-behind-log: run tradewind recover'];
const LOG_LOST = ['log-behind-store: run tradewind recover'];

let bed: SystemTestBed;
let identity: MemoryIdentity;
/** The error that each call of the log throws, if any. */
let logFails: 'log-unavailable' | 'log-forbidden' | undefined;
let replica: Replica;

beforeEach(async () => {
  [bed, identity, logFails] = [new SystemTestBed(), new MemoryIdentity(), undefined];
  await start();
});
afterEach(() => bed.stop());

async function start(settings: SettingValues = {}, declared: DeclaredService = seatsService): Promise<void> {
  replica = await bed.start(declared, {
    settings,
    ports: ({ store, log }) => ({ continuity: memoryContinuity(store!, identity), log: withFailures(log!) }),
  });
}

function withFailures(log: Log): Log {
  const unless = <T>(fails: boolean, call: () => Promise<T>) =>
    fails && logFails ? Promise.reject(logErrors.error(logFails)) : call();
  const isAway = () => logFails === 'log-unavailable';
  return {
    ...log,
    read: (...all) => unless(true, () => log.read(...all)),
    ends: (...all) => unless(isAway(), () => log.ends(...all)),
    ensureTopics: (...all) => unless(isAway(), () => log.ensureTopics(...all)),
    publish: (...all) => unless(isAway(), () => log.publish(...all)),
  };
}

async function restart(settings?: SettingValues): Promise<void> {
  await replica.stop();
  await start(settings);
}

const sell = (showId = 'a') => bed.request(replica, 'POST /sales', { body: { showId } });
const published = () => bed.clock.until(() => bed.memory.of('seats').store.waitingEvents().length === 0);
const numbers = () => bed.stored('seats').map(({ data }) => (data as { number: number }).number);
const reasons = () => replica.service.unreadyReasons();
const gauge = async (name: string) => (await replica.metrics.getSingleMetric(name)?.get())?.values[0]?.value;
const backUp = () => takeSnapshot(bed.memory.of('seats').store);

async function sellAndPublish(count: number, showId?: string): Promise<void> {
  for (let sold = 0; sold < count; sold += 1) expect((await sell(showId)).status).toBeLessThan(300);
  await published();
}

/** Sells 2 seats, takes a backup, and sells 3 more. @returns a function that restores the backup */
async function sellPastBackup(): Promise<() => void> {
  await sellAndPublish(2);
  await bed.clock.sleep(11_000);
  const restore = backUp();
  await sellAndPublish(3);
  return () => {
    restore();
    identity.replace();
  };
}

describe('a database that is behind its log', () => {
  test('takes no request and no command under a running process, and serves again once it is whole', async () => {
    const restore = await sellPastBackup();
    const repair = backUp();
    restore();
    expect(await sell()).toMatchObject({ status: 503, body: { code: 'store-behind-log' } });
    const [{ source, time }] = bed.stored('seats') as [Envelope];
    const ids = { id: 'c', subject: 'a', partitionkey: 'a', correlationid: 'a', causationid: 'c' };
    const fixed = { specversion: '1.0', datacontenttype: 'application/json' } as const;
    const envelope = { ...fixed, ...ids, source, time, type: 'tradewind.seats.sell.v1', data: { showId: 'a' } };
    await replica.ports.tasks!.publish([
      { exchange: seats.Sell.exchange.name, routingKey: seats.Sell.queue, envelope },
    ]);
    await bed.clock.sleep(120_000);
    expect([await reasons(), await gauge('store_behind_log'), numbers()]).toEqual([BEHIND, 1, [1, 2]]);
    expect(await replica.ports.tasks!.depths()).toMatchObject([{ ready: 1, unsettled: 0, retrying: 0, dead: 0 }]);

    repair();
    await bed.clock.until(() => numbers().length === 6);
    await sellAndPublish(1);
    expect([await reasons(), await gauge('store_behind_log'), numbers()]).toEqual([[], 0, [1, 2, 3, 4, 5, 6, 7]]);
  });

  test('lets a process start, which waits until the recovery has ended', async () => {
    const restore = await sellPastBackup();
    await replica.stop();
    const repair = backUp();
    restore();
    await start();
    expect(await reasons()).toEqual(BEHIND);
    const both = { service: 'seats', store: replica.ports.store!, log: replica.ports.log! };
    repair();
    await beginRecovery(both.store);
    await bed.clock.sleep(5_000);
    expect(await reasons()).toEqual(BEHIND);
    await endRecovery(both);
    await bed.clock.until(async () => (await reasons()).length === 0);
    await sellAndPublish(1);
  });

  test('is noticed if it is empty', async () => {
    await sellAndPublish(1);
    await replica.stop();
    const { store } = bed.memory.of('seats');
    for (const each of [store.streams, store.levels]) each.clear();
    await start();
    expect(await reasons()).toEqual(BEHIND);
  });

  test('is noticed without a new connection or identity', async () => {
    await sellAndPublish(1);
    const restore = backUp();
    await sellAndPublish(1);
    restore();
    await bed.clock.until(async () => (await reasons()).length > 0, 11_000);
    expect(await reasons()).toEqual(BEHIND);
  });

  test('is served by an override, and is still noticed when the new events have covered the gap', async () => {
    (await sellPastBackup())();
    await restart({ ON_LOG_MISMATCH: 'serve' });
    await sellAndPublish(40);
    await bed.clock.sleep(60_000);
    expect([await reasons(), await gauge('store_behind_log')]).toEqual([[], 1]);
    await restart();
    expect(await reasons()).toEqual(BEHIND);
  });

  test('is noticed behind records that are not its events, which are no reason themselves', async () => {
    const restore = await sellPastBackup();
    const [event] = bed.stored('seats') as [Envelope];
    const derived = { ...event, id: 'derived' };
    delete derived.streamversion;
    const place = { topic: TOPIC, partition: 0, offset: 0, at: 0 };
    const { envelope: unreadable } = unreadableRecord({ ...place, key: 'a', reason: 'no JSON', value: null });
    const others = [derived, unreadable, { ...event, id: 'foreign', source: '/elsewhere' }];
    for (let times = 0; times < 20; times += 1)
      await replica.ports.log!.publish(
        TOPIC,
        others.map((envelope) => ({ key: event.partitionkey, envelope })),
      );
    await restart();
    expect(await reasons()).toEqual([]);
    restore();
    expect((await sell()).status).toBe(503);
  });
});

describe('a database that has all that the log has', () => {
  test('fails no request when it is restarted or promoted', async () => {
    for (const change of [() => identity.restart(), () => identity.replace()]) {
      await sellAndPublish(1);
      change();
    }
    await sellAndPublish(1);
    expect(numbers()).toEqual([1, 2, 3]);
  });

  test('does not tell a part that a new stream exists when it is restarted', async () => {
    await sellAndPublish(1);
    const [first] = bed.stored('seats') as [Envelope];
    let store!: EventStore;
    const byHand = part({ store: true, create: (context) => ((store = context.store), {}) });
    await replica.stop();
    await start({}, service(seats, [show, byHand]));
    for (const expected of [0, 'any'] as const) {
      identity.restart();
      const events = [{ ...first, id: `new-${expected}` }];
      expect(await store.append([{ stream: `show-${expected}`, expected, events }])).toEqual([1]);
    }
  });

  test('is not judged by the states and ids that the process remembers of commits that it has lost', async () => {
    await sellAndPublish(1);
    const restore = backUp();
    logFails = 'log-unavailable';
    await sell();
    // After the restore, another process appends a different event at the lost event's version. The cached state and
    // the stored one then have the same version, and differ only in content.
    restore();
    const [first] = bed.stored('seats') as [Envelope];
    const other = { ...first, id: 'other', data: { showId: 'a', number: 7 } };
    await bed.clock.sleep(1);
    identity.replace();
    await replica.ports.store!.append([{ stream: first.subject, expected: 1, events: [other] }]);
    logFails = undefined;
    await sellAndPublish(1);
    expect(numbers()).toEqual([1, 7, 8]);
  });

  test('is no reason to hold still when retention has emptied the log', async () => {
    await sellPastBackup();
    for (const partition of bed.memory.log.topic(TOPIC).partitions) partition.forget(Infinity);
    await restart();
    await sellAndPublish(1);
  });
});

describe('without the log', () => {
  test('a process starts and serves on the same database, and publishes later', async () => {
    await sellAndPublish(1);
    logFails = 'log-unavailable';
    identity.restart();
    await restart();
    expect((await sell()).status).toBeLessThan(300);
    expect([await reasons(), await gauge('store_unchecked')]).toEqual([[], 1]);
    logFails = undefined;
    await published();
    await bed.clock.until(async () => (await gauge('store_unchecked')) === 0);
  });

  test('another database takes no write until the log answers, and no process starts on it', async () => {
    await sellAndPublish(1);
    logFails = 'log-unavailable';
    identity.replace();
    expect([(await sell()).status, await reasons()]).toEqual([503, ['store-unchecked']]);
    await expect(start()).rejects.toMatchObject({ code: 'log-unavailable' });
    logFails = undefined;
    await bed.clock.until(async () => (await reasons()).length === 0, 1_000);
  });

  test('a service that may not read its topic serves, and says that it is unchecked', async () => {
    await sellAndPublish(1);
    logFails = 'log-forbidden';
    identity.replace();
    await restart();
    await sellAndPublish(1);
    expect([await reasons(), await gauge('store_unchecked')]).toEqual([[], 1]);
  });
});

test('a check reads only a few partitions at once, however many there are', async () => {
  const { store, log } = replica.ports;
  const reading = { now: 0, most: 0, all: 0 };
  const ends = async () => Array.from({ length: 256 }, (_, partition) => ({ partition, first: 0, next: 1 }));
  const read = async () => {
    Object.assign(reading, { most: Math.max(reading.most, ++reading.now), all: reading.all + 1 });
    await bed.clock.sleep(1);
    reading.now -= 1;
    return [];
  };
  await findMismatch({ service: 'seats', store: store!, log: { ...log!, ends, read } });
  expect(reading).toEqual({ now: 0, most: 4, all: 256 });
});

test('a topic that the broker does not know holds the service only if that lasts', async () => {
  await sellAndPublish(1);
  const { topics } = bed.memory.log;
  const topic = topics.get(TOPIC)!;
  topics.delete(TOPIC);
  await bed.clock.until(async () => (await gauge('store_unchecked')) === 1 || (await reasons()).length > 0, 11_000);
  expect([(await sell()).status < 300, await reasons()]).toEqual([true, []]);
  await bed.clock.sleep(7_000);
  expect(await reasons()).toEqual(LOG_LOST);
  topics.set(TOPIC, topic);
  await bed.clock.until(async () => (await reasons()).length === 0);
});

test.each([
  ['all its records, while the service is idle', 0, () => bed.clock.sleep(11_000)],
  ['all its records, while no process runs', 0, () => restart()],
  [
    'its last record, whose offset the next one gets',
    4,
    () =>
      sell()
        .then(() => bed.clock.sleep(100))
        .then(() => restart()),
  ],
])('a log that loses %s holds the service', async (_, kept, goOn) => {
  await sellPastBackup();
  for (const { records } of bed.memory.log.topic(TOPIC).partitions) records.splice(kept);
  await goOn();
  expect([await reasons(), await gauge('log_behind_store')]).toEqual([LOG_LOST, 1]);
  expect(await sell()).toMatchObject({ status: 503, body: { code: 'log-behind-store' } });
  await endRecovery({ service: 'seats', store: replica.ports.store!, log: replica.ports.log! });
  await bed.clock.until(async () => (await reasons()).length === 0);
});

test('a view whose database went back catches up, though no further event comes', async () => {
  const reader = await bed.start(reports, { ports: () => ({ restorable: true }) });
  const shown = async () => (await bed.request(reader, 'GET /sales/a')).body['number'];
  await sellAndPublish(1);
  await bed.clock.until(async () => (await shown()) === 1);
  const restore = takeSnapshot(bed.memory.of('reports').ports);
  await sellAndPublish(2);
  await bed.clock.until(async () => (await shown()) === 3);
  restore();
  expect(await shown()).toBe(1);
  await bed.clock.until(async () => (await shown()) === 3, 16_000);
});

test.each([
  ['is logged while its service runs', false, 1],
  ['is not logged after a stop', true, 0],
])('a check that finds its connections closed %s', async (_, isStopped, lines) => {
  const [{ clock, random }, { store, log }, logged] = [bed, replica.ports, [] as string[]];
  const logger = pino({ level: 'debug' }, { write: (line) => void logged.push(line) });
  const continuity = { ...memoryContinuity(store!, identity), identify: () => Promise.reject(new Error('closed')) };
  const runtime = { clock, random, logger, metrics: new Registry() };
  const guard = new ContinuityGuard({ service: 'seats', continuity, log: log! }, runtime, 'hold');
  const checked = guard.start();
  if (isStopped) guard.stop();
  await checked;
  guard.stop();
  expect(logged).toHaveLength(lines);
});
