import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { part } from '@tradewind/core/parts/custom.ts';
import { service, type DeclaredService } from '@tradewind/core/services/service.ts';
import { Catalogues } from '@tradewind/core/views/rebuild/catalogues.ts';
import { requestRebuild } from '@tradewind/core/views/rebuild/state.ts';
import { viewStore } from '@tradewind/core/views/store/declared-port.ts';
import { memoryViewStore, type DurableViews } from '@tradewind/core/views/store/memory/store.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import { DurableLog } from '@tradewind/log/memory/durable.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { partitionForKey } from '@tradewind/log/partition.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { isCut, isRaiseNotice } from '@tradewind/log/raise-notice.ts';
import { contract } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { broken, InnTestBed } from '../ledger/conformance/inn-test-bed.ts';
import { rooms, roomService, services } from '../ledger/conformance/inn.ts';
import { lastPosition } from './log/pages.ts';
import { surveyTopic } from './log/survey.ts';
import { formatReport } from './system/format.ts';
import { recoverSystem, type SystemRecoveryOptions } from './system/recover.ts';

const ROOMS = 'tradewind.rooms';
const DAY_MS = 24 * 3_600_000;
let bed: InnTestBed;
let log: Log;

beforeEach(() => {
  bed = new InnTestBed();
  log = memoryLog({ clock: bed.clock, durable: bed.memory.log });
});
afterEach(() => bed.stop());

const runtimeOf = () => ({
  clock: bed.clock,
  random: bed.random,
  logger: pino({ level: 'silent' }),
  metrics: new Registry(),
});
const portsOf = (declared: DeclaredService) => bed.memory.portsOf(declared, runtimeOf());
const recover = (options: Partial<SystemRecoveryOptions> = {}) =>
  recoverSystem({ system: bed.system, runtime: runtimeOf(), portsOf, stopServices: () => bed.stop(), ...options });
const book = async (...ids: string[]) => {
  for (const id of ids) await bed.book(id, id.startsWith('haunted') ? 'haunted' : `room-${id.at(-1)}`);
  await bed.settle();
};
const recordsOf = async (topic: string): Promise<LogRecord[]> =>
  (await Promise.all((await log.ends(topic)).map(({ partition }) => log.read(topic, partition, 0, 10_000)))).flat();
const idsOf = async (topic: string) => (await recordsOf(topic)).map(({ envelope }) => envelope.id);

/** Wipes the log, including its consumer groups' offsets. With `anew`, the topics are created again, empty. */
async function loseLog({ anew = true } = {}): Promise<void> {
  const names = [...bed.memory.log.topics.keys()];
  Object.assign(bed.memory.log, new DurableLog());
  if (anew) await log.ensureTopics(names.map((name) => ({ name, partitions: 4 })));
}

/**
 * Starts the test system again, makes a booking, and asserts that the ledger finds no breach and no recovery is needed.
 */
async function expectWhole(): Promise<void> {
  await bed.open();
  await bed.book('later', 'attic');
  expect(broken(await bed.settle())).toEqual({});
  expect(bed.happened('bookings').at(-1)).toBe('confirmed');
  expect(await recover()).toMatchObject({ needed: false });
}

/** Asserts that the topic of the rooms has each stored event once, in its place among so many partitions. */
async function expectSpreadOver(partitions: number): Promise<void> {
  const records = (await recordsOf(ROOMS)).filter((record) => !isRaiseNotice(record));
  const stored = bed
    .stored('rooms')
    .map(({ id, partitionkey }) => ({ id, partition: partitionForKey(partitionkey, partitions) }));
  expect(records.map(({ envelope: { id }, partition }) => ({ id, partition }))).toEqual(
    stored.sort((a, b) => a.partition - b.partition),
  );
}

describe('an inn with bookings', () => {
  beforeEach(async () => {
    await bed.open();
    await book('a1', 'b1', 'poor2', 'c2', 'd3', 'e4', 'f5');
  });

  test('is left alone while all is well, and so are the events that wait for the relay', async () => {
    const { store } = bed.replica('rooms').ports;
    const stopServices = () => Promise.reject(new Error('nothing must be stopped'));
    expect(formatReport(await recover({ stopServices }))).toEqual([expect.stringContaining('Nothing to recover')]);
    await bed.stop();
    const [last] = bed.stored('rooms').slice(-1) as [Envelope];
    await store?.append([{ stream: last.subject, expected: 'any', events: [{ ...last, id: 'waits' }] }]);
    const survey = await surveyTopic({ service: 'rooms', store: store!, log }, {}, 2);
    expect(survey.damaged).toEqual([]);
    expect(await lastPosition(store!)).toBe(bed.memory.of('rooms').store.events.at(-1)?.position);
  });

  test('is left alone if the events of a stream have different keys, and gets those back too', async () => {
    const [last] = bed.stored('rooms').slice(-1) as [Envelope];
    const events = [...'abcdefgh'].map((key) => ({ ...last, id: key, type: 'note.v1', partitionkey: key }));
    await bed.replica('rooms').ports.store?.append([{ stream: 'notes', expected: 0, events }]);
    await bed.clock.until(() => bed.memory.of('rooms').store.waitingEvents().length === 0);
    const ids = await idsOf(ROOMS);
    expect(await recover()).toMatchObject({ needed: false });
    await bed.stop();
    await loseLog();
    await recover();
    expect([await idsOf(ROOMS), (await recover()).needed]).toEqual([ids, false]);
  });

  test.each([{ rebuildRequested: false }, { rebuildRequested: true }])(
    'rebuilds only a view from a backup that is older than a refill: %j',
    async ({ rebuildRequested }) => {
      await bed.stop();
      const views = bed.memory.of('desk').ports.get(viewStore) as DurableViews;
      const backup = { catalogues: structuredClone(views.catalogues), generations: new Map(views.generations) };
      await loseLog();
      await recover();
      await expectWhole();
      await bed.stop();
      Object.assign(views, backup);
      const [storedAs = ''] = views.catalogues.keys();
      if (rebuildRequested)
        await new Catalogues(memoryViewStore(views), { storedAs, version: 1 }).change((is) => ({
          ...is,
          rebuild: requestRebuild(is.rebuild, {}, { candidate: false, retired: false }, bed.clock.now()),
        }));
      expect((await recover()).consumers).toEqual([{ group: 'desk.view.latest.v1', action: 'rebuilt' }]);
      await bed.open();
      expect(broken(await bed.settle())).toEqual({});
      expect(await recover()).toMatchObject({ needed: false });
    },
  );

  test('gets a lost log back as it was, and no saga acts twice; a dry run only says so', async () => {
    await bed.stop();
    const [ids, stored] = [await idsOf(ROOMS), bed.stored('bookings').length];
    await loseLog({ anew: false });
    const dry = await recover({ dryRun: true });
    expect(dry.topics).toContainEqual({ topic: ROOMS, missing: ids.length, published: 0, replaced: [] });
    expect(dry.consumers).toContainEqual({ group: 'desk.view.latest.v1', action: 'rebuilt' });
    expect(bed.memory.log.topics.size).toBe(0);
    expect((await recover()).topics).toContainEqual({
      topic: ROOMS,
      missing: ids.length,
      published: ids.length,
      replaced: [],
    });
    expect(await idsOf(ROOMS)).toEqual(ids);
    await bed.open();
    await bed.settle();
    expect(bed.stored('bookings')).toHaveLength(stored);
    await bed.stop();
    await expectWhole();
  });

  test('keeps an event in an emptied partition, though its relay had not noted it as published', async () => {
    const { store } = bed.replica('rooms').ports;
    await bed.stop();
    const [last] = bed.stored('rooms').slice(-1) as [Envelope];
    await store?.append([{ stream: 'notes', expected: 0, events: [{ ...last, id: 'waits', type: 'note.v1' }] }]);
    const published = bed.stored('rooms').slice(-1);
    await log.publish(
      ROOMS,
      published.map((envelope) => ({ key: envelope.partitionkey, envelope })),
    );
    await recover({ partitions: 12, only: ['rooms'] });
    await expectSpreadOver(12);
    await expectWhole();
  });

  test('has its streams in order again if the new log was written to, wherever the recovery is interrupted', async () => {
    await bed.stop();
    const ids = await idsOf(ROOMS);
    const latest = bed.stored('rooms').slice(-3);
    for (let pages = 0, done = false; !done; pages += 3) {
      await loseLog();
      await log.publish(
        ROOMS,
        latest.map((envelope) => ({ key: envelope.partitionkey, envelope })),
      );
      const interruption = new AbortController();
      let left = pages;
      const onProgress = ({ phase }: { phase: string }) =>
        ['fill', 'rewind'].includes(phase) && left-- === 0 && interruption.abort();
      done = await recover({ signal: interruption.signal, onProgress }).then(Boolean, () => false);
      await recover();
      expect(await idsOf(ROOMS)).toEqual(ids);
    }
    await expectWhole();
  });

  test('gets only the end of a log that was put back, and refuses the cursors of before', async () => {
    const read = (query = '') => bed.request(bed.replica('rooms'), `GET /log/rooms?limit=1${query}`);
    const { nextCursor } = (await read()).body;
    await bed.stop();
    const ids = await idsOf(ROOMS);
    const cut = bed.memory.log.topic(ROOMS).partitions.filter(({ records }) => records.length > 1);
    for (const { records } of cut) records.pop();
    expect((await recover()).topics).toEqual([
      { topic: ROOMS, missing: cut.length, published: cut.length, replaced: [] },
    ]);
    expect(await idsOf(ROOMS)).toEqual(ids);
    await expectWhole();
    expect(await read(`&cursor=${String(nextCursor)}`)).toMatchObject({ status: 410, body: { code: 'cursor-gone' } });
    expect((await read(`&cursor=${String((await read()).body.nextCursor)}`)).status).toBe(200);
  });

  test('does not take retention for a loss, but still finds a loss behind it', async () => {
    await bed.stop();
    await bed.clock.sleep(DAY_MS);
    for (const { partition, next } of await log.ends(ROOMS)) await log.truncate(ROOMS, partition, next);
    expect(await recover()).toMatchObject({ needed: false });
    await bed.open();
    for (let times = 0; times < 2; times += 1) await bed.clean('room-1').then(() => bed.clock.sleep(2_000));
    await bed.stop();
    expect(await recover()).toMatchObject({ needed: false });
    bed.memory.log
      .topic(ROOMS)
      .partitions.find(({ records }) => records.length > 0)
      ?.records.pop();
    expect((await recover()).topics).toEqual([{ topic: ROOMS, missing: 1, published: 1, replaced: [] }]);
  });

  test.each(['loss', 'raise'])(
    'keeps a dropped record dropped after a %s, and skips no other for it',
    async (cause) => {
      const group = 'desk.view.latest.v1';
      const { lot } = bed.replica('desk').ports;
      const duplicates = bed.stored('rooms').map((envelope) => ({ key: envelope.partitionkey, envelope }));
      await log.publish(ROOMS, duplicates);
      await bed.book('haunted', 'haunted');
      await bed.clock.until(async () => (await lot!.standing(group)).records > 0);
      const [parked] = await lot!.list(group, { limit: 1 });
      await lot!.drop(group, parked!.id, { by: 'olga', reason: 'haunted', at: 0 });
      await bed.clock.sleep(2_000);
      await bed.stop();
      if (cause === 'loss') await loseLog();
      await recover(cause === 'raise' ? { partitions: 12 } : {});
      const { partition, offset } = (await recordsOf(ROOMS)).find(
        ({ envelope }) => envelope.id === parked!.envelope.id,
      )!;
      expect(offset).not.toBe(parked!.offset);
      expect(await lot!.aside(group)).toMatchObject([{ partition, offset, state: 'dropped' }]);
    },
  );

  test('gets more partitions, with the records that retention had deleted; a dry run only says so', async () => {
    await bed.stop();
    for (const { partition, next } of await log.ends(ROOMS)) await log.truncate(ROOMS, partition, next);
    const dry = formatReport(await recover({ partitions: 12, dryRun: true }));
    expect(dry).toContainEqual(expect.stringContaining(`${ROOMS}: from 4 to 12 partitions`));
    expect(await log.ends(ROOMS)).toHaveLength(4);
    await recover({ partitions: 12, only: ['rooms'] });
    expect(await log.ends('tradewind.billing')).toHaveLength(4);
    for (const ends of await log.ends(ROOMS)) expect(await isCut(log, ROOMS, ends)).toBe(false);
    await expectWhole();
    await expectSpreadOver(12);
    expect(await recover({ partitions: 12, only: ['rooms'] })).toMatchObject({ needed: false });
  });

  test('has an interrupted raise finished by any recovery, and after a whole one its sagas read nothing again', async () => {
    const interruption = new AbortController();
    const onProgress = ({ phase }: { phase: string }) => phase === 'fill' && interruption.abort();
    await expect(recover({ partitions: 6, signal: interruption.signal, onProgress })).rejects.toThrow();
    await recover();
    await expectWhole();
    await expectSpreadOver(6);
    await bed.clock.sleep(2_000);
    const { group } = (await recover({ partitions: 12 })).consumers.find(({ action }) => action === 'rewound')!;
    expect((await log.lag(group)).filter(({ committed, next }) => committed !== next)).toEqual([]);
  });

  test.each([false, true])('keeps its raised partitions through a restore; after a lost log: %s', async (isLost) => {
    await recover({ partitions: 12 });
    if (isLost) await loseLog({ anew: false }).then(() => recover());
    const { length } = bed.stored('rooms');
    Object.assign(bed.memory.of('rooms').store, new InnTestBed().memory.of('rooms').store, { pinnedPartitions: 4 });
    expect(await recover()).toMatchObject({ losses: [], topics: [] });
    expect(bed.stored('rooms')).toHaveLength(length);
    await expectWhole();
    expect(bed.memory.of('rooms').store.pinnedPartitions).toBe(12);
  });

  test('refuses a raise that cannot work, before it stops anything', async () => {
    const raise = (options: Partial<SystemRecoveryOptions>) =>
      recover({ partitions: 12, stopServices: () => Promise.reject(new Error('stopped')), ...options });
    await expect(raise({ partitions: 2 })).rejects.toThrow('has 4 partitions, and Kafka cannot remove any');
    await expect(raise({ only: ['spa'] })).rejects.toThrow('spa is not a service with a topic');
    const fixed = { ...log, addPartitions: undefined };
    await expect(raise({ portsOf: (each) => ({ ...portsOf(each), log: fixed }) })).rejects.toThrow('only on Kafka');
    await bed.stop();
    await bed.clock.sleep(7 * DAY_MS);
    for (const group of await log.groups()) await log.seek(group, ROOMS, 'beginning');
    await expect(raise({})).rejects.toThrow('is more than six days behind');
  });

  test('rebuilds a view that is ahead of the log, and moves no other consumer', async () => {
    await bed.stop();
    const billing = (await recordsOf('tradewind.billing')).at(-1)!;
    await log.publish('tradewind.billing', [billing]);
    await bed.open(services.slice(-1));
    await bed.clock.sleep(2_000);
    await bed.stop();
    bed.memory.log.partition(billing).records.pop();
    expect((await recover()).consumers).toEqual([{ group: 'desk.view.latest.v1', action: 'rebuilt' }]);
    await expectWhole();
  });
});

test('a long refill goes on where it was interrupted, over the pinned partitions', async () => {
  await bed.open([roomService]);
  await bed.clean('room-1');
  await bed.stop();
  const { store } = portsOf(roomService);
  const [sample] = bed.stored('rooms') as [Envelope];
  for (let n = 0; n < 2_500; n += 1) {
    const stream = `room-${n % 700}-x`;
    await store?.append([{ stream, expected: 'any', events: [{ ...sample, id: `e${n}`, partitionkey: stream }] }]);
  }
  await bed.open([roomService]);
  await bed.clock.until(async () => (await store?.backlog('log'))?.rows === 0);
  await bed.stop();
  const ids = await idsOf(ROOMS);
  await loseLog({ anew: false });
  await log.ensureTopics([{ name: ROOMS, partitions: 9 }]);
  const system = { services: [roomService] };
  const interruption = new AbortController();
  const onProgress = ({ phase }: { phase: string }) => phase === 'fill' && interruption.abort();
  await expect(recover({ system, signal: interruption.signal, onProgress })).rejects.toThrow();
  expect((await surveyTopic({ service: 'rooms', store: store!, log }, {}, 200)).damaged).toHaveLength(4);
  expect((await recover({ system })).topics).toEqual([
    { topic: ROOMS, missing: 1_501, published: 1_501, replaced: [] },
  ]);
  expect(await idsOf(ROOMS)).toEqual(ids);
});

describe('a hand-written consumer that counts cleanings by its inbox', () => {
  const tally = contract('tally');
  const counter = service(tally, [
    part({
      store: true,
      reads: [rooms.Cleaned],
      groups: [{ name: 'tally' }],
      create: ({ store, log: own, runtime }) => ({
        derivedEvents: ({ envelope }) => [
          { ...envelope, streamversion: undefined, id: `${envelope.id}-1`, type: 'echo.v1' },
        ],
        async start() {
          const count = ({ envelope }: LogRecord) => {
            const time = new Date(runtime.clock.now()).toISOString();
            const event = {
              ...envelope,
              id: runtime.random.id(),
              source: '/tradewind/tally',
              partitionkey: 'all',
              causationid: envelope.id,
              time,
            };
            return store
              .append([{ stream: 'count', expected: 'any', events: [event] }], {
                inbox: { consumer: 'tally', messageId: envelope.id },
              })
              .catch((error: unknown) => (storeErrors.is(error, 'already-handled') ? [] : Promise.reject(error)));
          };
          return [
            await own.subscribe(
              { group: 'tally', topics: [ROOMS] },
              async (batch) => void (await Promise.all(batch.map(count))),
            ),
          ];
        },
      }),
    }),
  ]);
  const system = { services: [roomService, counter] };
  const run = async (cleanings: number) => {
    await bed.open(system.services);
    for (let n = 0; n < cleanings; n += 1) await bed.clean('room-1');
    await bed.clock.sleep(3_000);
    await bed.stop();
  };

  test.each([2, 30])(
    'counts none twice after a lost log, %d days after the last, with pruned inbox rows',
    async (days) => {
      await run(2);
      await bed.clock.sleep(10 * DAY_MS);
      await run(3);
      await bed.clock.sleep(days * DAY_MS);
      await portsOf(counter).store?.prune({ inbox: bed.clock.now() - 7 * DAY_MS, answers: 0 });
      const published = await idsOf('tradewind.tally');
      await loseLog();
      await recover({ system });
      expect(await idsOf('tradewind.tally')).toEqual(published);
      await run(1);
      expect(bed.stored('tally')).toHaveLength(6);
    },
  );

  test('counts after a raise what it had not read, and nothing whose inbox row is pruned', async () => {
    await run(2);
    await bed.clock.sleep(10 * DAY_MS);
    await portsOf(counter).store?.prune({ inbox: bed.clock.now(), answers: 0 });
    await bed.open([roomService]);
    await bed.clean('room-2');
    await bed.clock.sleep(3_000);
    await recover({ system, partitions: 12 });
    await run(0);
    expect(bed.stored('tally')).toHaveLength(3);
  });

  test('misses none when its database goes back and its offsets do not', async () => {
    await run(2);
    const { store } = bed.memory.of('tally');
    const saved = structuredClone({ ...store });
    await run(1);
    // The last two counts are removed from the log, as if never published, so a recovery cannot restore them.
    const published = bed.memory.log.topic('tradewind.tally').partitions.map(({ records }) => records.length);
    await run(2);
    bed.memory.log.topic('tradewind.tally').partitions.forEach(({ records }, at) => records.splice(published[at] ?? 0));
    Object.assign(store, saved);
    expect((await recover({ system })).consumers).toMatchObject([{ group: 'tally', action: 'rewound' }]);
    await run(0);
    expect(new Set(bed.stored('tally').map(({ causationid }) => causationid)).size).toBe(5);
    expect(bed.stored('tally')).toHaveLength(5);
  });
});
