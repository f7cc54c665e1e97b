import { copyFileSync, mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { service, type DeclaredService } from '@tradewind/core/services/service.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { viewStore } from '@tradewind/core/views/store/declared-port.ts';
import { DurableViews } from '@tradewind/core/views/store/memory/store.ts';
import { view } from '@tradewind/core/views/view.ts';
import { contract } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { personal } from '@tradewind/messages/personal.ts';
import { z } from 'zod';
import { acknowledge, withdraw, type OpenBreach } from './acknowledgements/list.ts';
import { audit } from './audit.ts';
import { Breaches } from './breaches.ts';
import { exitCode } from './check-result.ts';
import type { CheckOptions } from './check.ts';
import { broken, InnTestBed, lineOf } from './conformance/inn-test-bed.ts';
import {
  billing,
  billingService,
  bookings,
  bookingService,
  deskService,
  inn,
  onlyConfirmedHold,
  rooms,
} from './conformance/inn.ts';
import { checkWithState, verdictOf } from './conformance/same-verdict.ts';
import { formatCheckResult } from './format.ts';
import { invariant } from './invariant.ts';
import type { LedgerSources } from './sources.ts';
import { States } from './states.ts';
import { createSpillFile } from './system/spill-file.ts';
import { waitUntilSettled } from './wait.ts';

let bed: InnTestBed;
beforeEach(async () => {
  bed = new InnTestBed();
  await bed.open();
});
afterEach(() => bed.stop());

/** Makes three bookings: one is confirmed, one finds its room taken, and one is declined. */
async function bookThree() {
  await bed.book('ada', 'r1');
  await bed.settle();
  await bed.book('bo', 'r1');
  await bed.book('poor-cy', 'r2');
  return bed.settle();
}

/** Replaces each event of a store with the events that `change` returns. */
function rewrite(service: string, change: (event: Envelope) => Envelope[]): void {
  const { events } = bed.memory.of(service).store;
  events.splice(
    0,
    Infinity,
    ...events.flatMap((stored) => change(stored.event).map((event) => ({ ...stored, event }))),
  );
}
const isAt = ({ subject, streamversion }: Envelope, stream: string, version: number) =>
  subject === stream && streamversion === version;

function viewRows() {
  const { generations } = bed.memory.keptBy('desk', viewStore, () => new DurableViews());
  return [...generations.values()][0]!.rows;
}

test('a system that works holds, and its report has a line for each invariant', async () => {
  const result = await bookThree();
  expect(exitCode(result)).toBe(0);
  expect(formatCheckResult(result).replaceAll(/ {2,}/g, ' | ').split('\n')).toEqual([
    '✓ streams-gap-free | 8 streams | the versions of each stream have no gap',
    expect.stringMatching(/^✓ log-holds-every-event \| \d\d events/),
    '✓ acknowledged-writes-exist | 3 writes | what was acknowledged exists once',
    '✓ every-saga-ends | 3 sagas | each saga ends once, and has a timer until then',
    '✓ views-equal-their-fold | 2 rows | each view equals the fold of the log',
    '✓ only-confirmed-bookings-hold-rooms | 2 keys | only confirmed bookings hold rooms',
    '',
    'Duplicates delivered: 0.',
    'The ledger holds.',
  ]);
});

describe('a general invariant is broken', () => {
  const cases: [what: string, how: () => unknown, name: string, breach: RegExp][] = [
    [
      'by a lost event',
      () => rewrite('rooms', (event) => (isAt(event, 'room-r1', 1) ? [] : [event])),
      'streams-gap-free',
      /^room-r1: version 2 does not follow/,
    ],
    [
      'by an event that neither the contract nor the engine has',
      () => rewrite('billing', (event) => [{ ...event, type: 'tradewind.engine.eaten.v1' }]),
      'streams-gap-free',
      /no schema knows/,
    ],
    [
      'by an event that is newer than the code',
      () =>
        rewrite('rooms', (event) => [
          isAt(event, 'room-r1', 2) ? { ...event, type: event.type.replace(/v1$/, 'v7') } : event,
        ]),
      'streams-gap-free',
      /^room-r1: the event at position 2 of the stream is tradewind\.rooms\.\S+\.v7, but .* only up to v1$/,
    ],
    [
      'by an event that differs from its record',
      () => rewrite('rooms', (event) => [isAt(event, 'room-r1', 2) ? { ...event, id: 'other' } : event]),
      'log-holds-every-event',
      /^room-r1: the log has other events/,
    ],
    [
      'by an event that was never published',
      () =>
        rewrite('rooms', (event) => (isAt(event, 'room-r1', 2) ? [event, { ...event, streamversion: 3 }] : [event])),
      'log-holds-every-event',
      /^room-r1: version 3 is in the store, but neither/,
    ],
    [
      'by a lost write',
      () => rewrite('bookings', (event) => (event.subject === 'booking-bo' ? [] : [event])),
      'acknowledged-writes-exist',
      /^booking-bo: version 1 was acknowledged, but does not exist/,
    ],
    [
      'by a write that is there twice',
      () => rewrite('bookings', (event) => (isAt(event, 'booking-bo', 1) ? [event, event] : [event])),
      'acknowledged-writes-exist',
      /^booking-bo: version 1 was acknowledged, but exists 2 times/,
    ],
    [
      'by a saga that has neither an end nor a timer',
      () => rewrite('bookings', (event) => (event.subject === 'booking-bo' && event.streamversion! > 1 ? [] : [event])),
      'every-saga-ends',
      /^booking-bo: is stranded: it is running/,
    ],
    [
      'by a saga that does a step twice',
      () => rewrite('bookings', (event) => (event.type.includes('saga-step-done') ? [event, event] : [event])),
      'every-saga-ends',
      /^booking-ada: has done the step [a-z-]+ twice/,
    ],
    [
      'by a saga that ends twice',
      () => rewrite('bookings', (event) => (event.type.includes('saga-ended') ? [event, event] : [event])),
      'every-saga-ends',
      /^booking-ada: ended at version \d, but/,
    ],
    [
      'by a row that no order of its events gives',
      () => viewRows().set('poor-cy', { ...viewRows().get('poor-cy')!, row: '{"last":"held","events":3}' }),
      'views-equal-their-fold',
      /^desk.latest poor-cy: the row is {"last":"held","events":3}, but the log gives/,
    ],
    ['by a lost row', () => viewRows().delete('ada'), 'views-equal-their-fold', /^desk.latest ada: there is no row/],
    [
      'by a row without events',
      () => viewRows().set('zed', viewRows().get('ada')!),
      'views-equal-their-fold',
      /^desk.latest zed: .* the log gives none/,
    ],
  ];

  test.each(cases)('%s', async (_, how, name, breach) => {
    await bookThree();
    await bed.stop();
    how();
    expect(broken(await bed.check())[name]).toMatch(breach);
  });

  test('by an acknowledged id that is no saga and no aggregate', async () => {
    await bookThree();
    expect(broken(await bed.check({ acknowledged: () => ['ada', 'r2', 'lost\n\x1b[2J'] }))).toEqual({
      'acknowledged-writes-exist': 'lost\n\x1b[2J: was acknowledged, but does not exist',
    });
    const report = formatCheckResult(await bed.check({ acknowledged: () => ['lost\n\x1b[2J'] }));
    expect(report).toContain('1 breach: lost\\x0a\\x1b[2J: was acknowledged');
  });
});

describe('what cannot be judged', () => {
  test('a saga that waits for a service is in flight with its keys, until the wait is over', async () => {
    await bed.replica('billing').stop();
    await bed.book('ada');
    const { clock } = bed;
    const began = clock.now();
    const early = await waitUntilSettled(() => bed.check(), { clock, waitMs: 1_200 });
    expect([exitCode(early), clock.now() - began]).toEqual([3, 1_200]);
    for (const name of ['every-saga-ends', 'only-confirmed-bookings-hold-rooms'])
      expect(lineOf(early, name)).toMatchObject({ judged: 0, inFlight: 1 });
  });

  test('a saga that waits for a day is reported, and nothing is in flight', async () => {
    const aired = invariant('cleaned rooms are aired', {
      from: [rooms],
      key: 'roomId',
      initial: 0,
      on: { Cleaned: (due) => due + 1, Aired: (due) => due - 1 },
      holds: (due) => due === 0,
    });
    bed.system = inn(aired);
    await bed.replica('bookings').stop();
    await bed.clean('r1');
    for (const delay of [0, 1_000, 60_000]) {
      const early = await bed.check({ now: bed.clock.now() + delay });
      expect(lineOf(early, 'cleaned-rooms-are-aired')).toMatchObject({ holds: true, inFlight: 1 });
      await bed.clock.sleep(500);
    }
    await bed.open([bookingService]);
    const result = await bed.settle();
    expect(exitCode(result)).toBe(0);
    expect(lineOf(result, 'cleaned-rooms-are-aired')).toMatchObject({ judged: 0, waiting: 1 });
    expect(formatCheckResult(result)).toMatch(/^✓ every-saga-ends .* waiting 1$/m);
  });

  test('a record that no store has is in flight while it is recent, and then a breach', async () => {
    await bed.clean('r1');
    await bed.settle();
    await bed.stop();
    rewrite('rooms', () => []);
    expect(lineOf(await bed.check(), 'log-holds-every-event')).toMatchObject({ holds: true, inFlight: 1 });
    await bed.clock.sleep(31_000);
    expect(broken(await bed.check())['log-holds-every-event']).toMatch(
      /^room-r1: version 1 is in the log .* but in no store/,
    );
  });

  test('a view that is not built, or lags, is in flight', async () => {
    await bed.replica('desk').stop();
    await bed.book('ada');
    await bed.book('bo');
    await bed.clock.sleep(2_000);
    expect(lineOf(await bed.check(), 'views-equal-their-fold')).toMatchObject({ holds: true, judged: 0, inFlight: 2 });
    bed.memory.of('desk').ports.clear();
    expect(lineOf(await bed.check(), 'views-equal-their-fold')).toMatchObject({ holds: true, inFlight: 1 });
    await bed.open([deskService]);
    expect(lineOf(await bed.settle(), 'views-equal-their-fold')).toMatchObject({ holds: true, judged: 2 });
  });

  test('a row with a parked record is in flight, and is a breach once that is dropped', async () => {
    await bed.book('ada', 'haunted');
    await bed.clock.until(async () => (await bed.sources.setAside()[Symbol.asyncIterator]().next()).done === false);
    await bed.clock.sleep(1_000);
    const result = await bed.check();
    const group = 'desk.view.latest.v1';
    expect(result).toMatchObject({ holds: true, inFlight: 1, parkedRecords: [{ group, keys: 1, records: 1 }] });
    expect(result.summary[1]).toMatch(`Parked by ${group}: 1 record of 1 key`);
    const { lot } = bed.replica('desk').ports;
    const [parked] = await lot!.list(group, { limit: 1 });
    await lot!.drop(group, parked!.id, { by: 'olga', reason: 'haunted', at: 0 });
    expect(lineOf(await bed.check(), 'views-equal-their-fold')).toMatchObject({
      holds: false,
      judged: 1,
      inFlight: 0,
      breaches: { first: [{ detail: expect.stringContaining('boo') }] },
    });
  });
});

test.each(['rooms', 'bookings'])(
  'no breach is found wherever a saga starts and ends between the reads, %s first',
  async (first) => {
    const perRoom = invariant('a room is held as often as it is paid for', {
      from: [rooms, billing, bookings],
      key: 'roomId',
      initial: { held: 0, charged: 0, confirmed: 0 },
      on: {
        Held: (room) => ({ ...room, held: room.held + 1 }),
        Released: (room) => ({ ...room, held: room.held - 1 }),
        Charged: (room) => ({ ...room, charged: room.charged + 1 }),
        Confirmed: (room) => ({ ...room, confirmed: room.confirmed + 1 }),
      },
      holds: ({ held, charged, confirmed }) => held === charged && charged === confirmed,
    });
    const system = inn(onlyConfirmedHold, perRoom);
    bed.system = { ...system, services: first === 'rooms' ? system.services : system.services.toReversed() };
    // A check reads eight times: two kinds of saga before and after the stores, three stores, and the log.
    const READS = 8;
    for (let starts = 0; starts < READS; starts += 1)
      for (let ends = starts; ends < READS; ends += 1) {
        let reads = 0;
        const sources = beforeEachRead(bed.sources, async () => {
          if (reads === starts) {
            await bed.replica('billing').stop();
            await bed.book(`guest-${starts}-${ends}`);
          }
          if (reads === ends) await bed.open([billingService]).then(() => bed.clock.sleep(500));
          reads += 1;
        });
        expect([starts, ends, broken(await bed.check({}, sources))]).toEqual([starts, ends, {}]);
      }
    expect(lineOf(await bed.settle(), 'only-confirmed-bookings-hold-rooms')).toMatchObject({ holds: true, judged: 36 });
  },
);

function beforeEachRead(sources: LedgerSources, act: () => Promise<void>): LedgerSources {
  async function* later<Row>(read: () => AsyncIterable<Row>): AsyncIterable<Row> {
    await act();
    yield* read();
  }
  return {
    ...sources,
    log: { ...sources.log, ends: (topic) => act().then(() => sources.log.ends(topic)) },
    store: (name) => ({
      ...sources.store(name),
      read: (...given) => later(() => sources.store(name).read(...given)),
      streams: (...given) => later(() => sources.store(name).streams(...given)),
    }),
  };
}

test('a check holds no more states than its limit, and finds what one without a limit finds', async () => {
  for (let index = 0; index < 60; index += 1) await bed.book(`${index % 3 ? 'guest' : 'poor'}-${index}`);
  await bed.settle();
  await bed.stop();
  rewrite('rooms', (event) => (isAt(event, 'room-room-of-poor-30', 2) ? [] : [event]));
  viewRows().delete('guest-31');
  const spill = createSpillFile();
  const [unlimited, limited] = [new States(), new States({ maxStates: 20, spill })];
  const expected = await bed.check({ states: unlimited });
  expect(Object.keys(broken(expected))).toEqual(['views-equal-their-fold', 'only-confirmed-bookings-hold-rooms']);
  expect(await bed.check({ states: limited }).finally(spill.close)).toEqual(expected);
  expect(unlimited.peak).toBeGreaterThan(600);
  expect(limited.peak).toBe(20);
});

describe('an audit', () => {
  const finding = { name: 'own', says: 'it holds', kind: 'always', judged: 1, of: 'things', inFlight: 0 } as const;

  test('sees only its services and levels, its first store first, and takes over ids and summary', async () => {
    const seen: string[] = [];
    const own = audit({
      from: [rooms, bookings],
      first: bookings,
      levels: ['stock:'],
      begin: (context) => ({
        on: {
          acknowledged: (id) => void seen.push(id),
          event: ({ event }) => event && void seen.push(`${event.type} ${event.data.roomId}`),
          level: ({ level }) => void seen.push(level.name),
        },
        findings: () => [
          {
            ...finding,
            says: context.open({ postgres: () => 'tables', memory: () => 'memory' }),
            breaches: new Breaches(),
          },
        ],
        summarize: () => ({ lines: ['All is well.'], fields: { guests: 1, holds: false } }),
      }),
    });
    await bed.book('ada', 'r1');
    await bed.settle();
    await bed.replica('rooms').ports.store!.append([], { levels: [{ name: 'stock:soap', expected: 0, data: {} }] });
    bed.system = inn(own);
    const result = await bed.check({ acknowledged: () => ['voucher'] });
    expect(seen).toEqual(['voucher', 'Confirmed r1', 'Held r1', 'stock:soap']);
    expect(result).toMatchObject({ holds: true, guests: 1, summary: ['All is well.'] });
    expect(lineOf(result, 'own')?.says).toBe('memory');
  });

  test('is refused if it clashes with another', async () => {
    const begin = () => ({ findings: () => [{ ...finding, breaches: new Breaches() }] });
    bed.system = inn(audit({ from: [], begin }), audit({ from: [], begin }));
    await expect(bed.check()).rejects.toThrow('two invariants are called own');
    bed.system = inn(audit({ from: [rooms], first: rooms, begin }), audit({ from: [billing], first: billing, begin }));
    await expect(bed.check()).rejects.toThrow('both rooms and billing to be read first');
  });
});

const neverHeldTwice = invariant('a room is not held twice', {
  from: [rooms],
  key: 'roomId',
  initial: 0,
  on: { Held: (holds) => holds + 1, Released: (holds) => holds - 1, Refused: (holds) => holds + 1, Cleaned: () => 0 },
  always: true,
  holds: (holds) => holds < 2 || 'it was wanted twice',
});

describe('a continued check', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-state-'));
  let file: string;
  let files = 0;
  beforeEach(() => void (file = path.join(folder, `state-${(files += 1)}`)));
  afterAll(() => rmSync(folder, { recursive: true }));
  const goOn = (options: Partial<CheckOptions> = {}, sources = bed.sources) =>
    checkWithState(file, (all) => bed.check(all, sources), options);

  test.each([1, 2, 3, 4, 5, 6])(
    'finds what a full one finds, whatever happens between and during the checks (seed %d)',
    async (seed) => {
      const random = seededRandom(seed);
      const pick = <Item>(items: Item[]) => items[Math.floor(random.next() * items.length)]!;
      const paidRooms = invariant('a held room is paid for', {
        from: [rooms, billing],
        key: 'roomId',
        initial: 0,
        on: {
          Held: (due) => due + 1,
          Released: (due) => due - 1,
          Charged: (due) => due - 1,
          Declined: (due) => due + (seed % 2),
        },
        holds: (due) => due === 0,
      });
      bed.system = inn(onlyConfirmedHold, neverHeldTwice, paidRooms);
      const stopped = new Set<DeclaredService>();
      const toggle = (service: DeclaredService) =>
        stopped.delete(service) ? bed.open([service]) : stopped.add(service) && bed.replica(service.name).stop();
      let guests = 0;
      const book = () =>
        bed.book(
          `${pick(['poor', 'guest'])}-${(guests += 1)}`,
          pick(['r1', 'r2', `r${guests}`, `r${guests}`, ...(seed > 4 ? ['haunted'] : [])]),
        );
      const acts = [book, book, book, () => bed.clean('r1'), () => toggle(billingService), () => toggle(deskService)];
      const act = async () => {
        await pick<() => Promise<unknown>>(acts)();
        await bed.clock.sleep(pick([0, 0, 5, 50, 700]));
      };
      for (let round = 0; round < 8; round += 1) {
        await goOn(
          {},
          beforeEachRead(bed.sources, async () => void (random.next() < 0.2 && (await act()))),
        );
        await act();
        await bed.clock.sleep(0);
        const continued = await verdictOf((options) => goOn(options));
        expect(continued.reading?.kind).toBe('continued');
        expect(continued.found).toEqual((await verdictOf((options) => bed.check(options))).found);
      }
    },
  );

  test('judges nothing that is old and was right, says so, and leaves that to the full check that is due', async () => {
    await bookThree();
    await goOn();
    await bed.stop();
    rewrite('rooms', (event) => (isAt(event, 'room-r1', 1) ? [] : [event]));
    viewRows().delete('ada');
    const result = await goOn({ now: bed.clock.now() + 999, fullEveryMs: 1_000 });
    expect(formatCheckResult(result)).toMatch(/changed in place shows only in a full check.*\nThe ledger holds\.$/);
    const full = await goOn({ now: bed.clock.now() + 1_000, fullEveryMs: 1_000 });
    expect(full.reading).toEqual({ kind: 'full', why: 'a full check is due' });
    const next = await goOn({ now: bed.clock.now() + 1_001, fullEveryMs: 1_000 });
    expect(next.reading?.kind).toBe('continued');
    expect(Object.keys(broken(next))).toEqual(expect.arrayContaining(['streams-gap-free', 'views-equal-their-fold']));
    expect(broken(next)).toEqual(broken(full));
  });

  test('finds a wrong row of a view among the new ones', async () => {
    await bookThree();
    await goOn();
    await bed.book('dee');
    await bed.settle();
    viewRows().set('dee', { ...viewRows().get('dee')!, row: '{"last":"held","events":7}' });
    expect(broken(await goOn())).toEqual({ 'views-equal-their-fold': expect.stringMatching(/^desk.latest dee/) });
  });

  const withLog = (log: Partial<LedgerSources['log']>) => ({ ...bed.sources, log: { ...bed.sources.log, ...log } });
  const changes: [what: string, how: () => LedgerSources | void, why: RegExp][] = [
    ['a store went back', () => void bed.memory.of('rooms').store.events.pop(), /store of rooms has gone back/],
    ['a store has other events', () => rewrite('rooms', (event) => [{ ...event, id: 'other' }]), /store of rooms/],
    [
      'a database is another',
      () => ({ ...bed.sources, stamps: () => Promise.resolve({ desk: '2' }) }),
      /database desk/,
    ],
    ['the log is lost', () => withLog({ ends: () => Promise.resolve([]) }), /log has gone back/],
    [
      'the log was filled anew',
      () =>
        withLog({
          read: async (...given) =>
            (await bed.sources.log.read(...given)).map((each) => ({ ...each, at: each.at + 1 })),
        }),
      /log has gone back/,
    ],
    ['an invariant is new', () => void (bed.system = inn(neverHeldTwice)), /invariants has changed/],
    [
      'an audit cannot go on',
      () => void (bed.system = inn(audit({ from: [], begin: () => ({ findings: () => [] }) }))),
      /place 1 .* not resumable/,
    ],
    [
      'the file is damaged',
      () => truncateSync(file, Math.floor(statSync(file).size / 8_192) * 4_096),
      /no check to go on from/,
    ],
    [
      'a text in the file is damaged',
      () => writeFileSync(file, readFileSync(file, 'latin1').replaceAll('"stamps":', '"stamps"?'), 'latin1'),
      /no check to go on from/,
    ],
  ];
  test.each(changes)('starts anew by itself if %s', async (_, how, why) => {
    await bookThree();
    await goOn();
    await bed.stop();
    const sources = how() ?? bed.sources;
    const { reading, found } = await verdictOf((options) => goOn(options, sources));
    expect(reading).toEqual({ kind: 'full', why: expect.stringMatching(why) });
    expect(found).toEqual((await verdictOf((options) => bed.check(options, sources))).found);
  });

  test('goes on from the check before one that was killed, and keeps a second check out meanwhile', async () => {
    await bookThree();
    const since = new Date(bed.clock.now()).toISOString();
    await goOn();
    await bed.book('dee');
    await bed.settle();
    const remains = `${file}-killed`;
    await goOn({
      onProgress(doing) {
        if (doing === 'judging') for (const ending of ['', '-journal']) copyFileSync(file + ending, remains + ending);
      },
    });
    file = remains;
    const { reading, found } = await verdictOf((options) => goOn(options));
    expect(reading).toMatchObject({ kind: 'continued', since });
    expect(found).toEqual((await verdictOf((options) => bed.check(options))).found);
    await expect(checkWithState(file, () => goOn())).rejects.toMatchObject({ code: 'ledger-state-in-use' });
  });

  test('keeps no personal value in its file, even one that is stored in clear', async () => {
    const guest = z.object({ id: z.string(), name: personal(z.string(), { subject: 'id', setting: 'SEAL' }) });
    const guests = contract('guests', { commands: { Greet: guest }, events: { Greeted: guest } });
    const declared = service(guests, [
      aggregate(guests, 'guest', { id: 'id', initial: {}, decide: { Greet: guests.Greeted }, evolve: {} }),
      view('names', { from: [guests], row: guest, key: 'id', on: { Greeted: (_, given) => given } }),
      post('/guests', guests.Greet),
    ]);
    const named = invariant('guests have names', {
      from: [guests],
      key: 'id',
      initial: '',
      on: { Greeted: (_, { name }) => name },
      holds: (name) => name !== '',
    });
    bed.system = assembleSystem(system('lobby', { services: [declared], invariants: [named] }), [declared]);
    await bed.open([declared]);
    await bed.request(bed.replica('guests'), 'POST /guests', { body: { id: 'guest-1', name: 'Lovelace' } });
    await bed.settle();
    expect(JSON.stringify(bed.memory.of('guests').store.events)).toContain('Lovelace');
    expect(lineOf(await goOn(), 'views-equal-their-fold')).toMatchObject({ holds: true, judged: 1 });
    expect(['guest-1', 'Lovelace'].map((text) => readFileSync(file).includes(text))).toEqual([true, false]);
  });

  test('leaves a file alone that is not its own', async () => {
    writeFileSync(file, 'a letter');
    await expect(goOn()).rejects.toThrow('is not the state of a ledger check');
    expect(readFileSync(file, 'utf8')).toBe('a letter');
  });
});

describe('an acknowledged breach', () => {
  const signed = { by: 'olga', at: '2026-01-01T00:00:00.000Z', reason: 'settled' };
  async function acknowledgeAll(options: Partial<CheckOptions> = {}) {
    const breaches: OpenBreach[] = [];
    await bed.check({ ...options, onBreach: (breach) => breaches.push(breach) });
    return acknowledge([], breaches, signed);
  }

  test('is counted and fails no check, however many there are, until a new one comes or it is withdrawn', async () => {
    const lost = Array.from({ length: 25 }, (_, index) => `lost-${index}`);
    const acknowledgements = await acknowledgeAll({ acknowledged: () => lost });
    const settled = await bed.check({ acknowledged: () => lost, acknowledgements });
    expect([exitCode(settled), settled.acknowledgedBreaches]).toEqual([0, 25]);
    expect(formatCheckResult(settled)).toMatch(/^✓ acknowledged-writes-exist .* acknowledged 25$/m);
    const later = await bed.check({ acknowledged: () => [...lost, 'new'], acknowledgements });
    expect(lineOf(later, 'acknowledged-writes-exist')).toMatchObject({
      holds: false,
      breaches: { count: 1, first: [{ subject: 'new' }], acknowledged: 25 },
    });
    const again = await bed.check({
      acknowledged: () => lost,
      acknowledgements: withdraw(acknowledgements, 1, signed),
    });
    expect(lineOf(again, 'acknowledged-writes-exist')?.breaches.count).toBe(25);
  });

  test.each([true, false])('does not hide that it gets worse under the same sentence (always: %s)', async (always) => {
    const neverRefused = invariant('nobody is turned away', {
      from: [rooms],
      key: 'roomId',
      initial: 0,
      on: { Refused: (times) => times + 1 },
      always,
      holds: (times) => times === 0 || 'a guest was turned away',
    });
    bed.system = inn(neverRefused);
    await bookThree();
    const acknowledgements = await acknowledgeAll();
    await bed.book('dee', 'r3');
    await bed.settle();
    expect(await bed.check({ acknowledgements })).toMatchObject({ holds: true, acknowledgedBreaches: 1 });
    await bed.book('eve', 'r1');
    await bed.settle();
    expect(broken(await bed.check({ acknowledgements }))['nobody-is-turned-away']).toMatch(/^r1: a guest was/);
  });

  test('does not hide that the same key is broken again, and outlasts its ordinary events', async () => {
    bed.system = inn(neverHeldTwice);
    await bookThree();
    rewrite('rooms', (event) => [isAt(event, 'room-r1', 2) ? { ...event, id: 'other' } : event]);
    const acknowledgements = await acknowledgeAll();
    await bed.clean('r1');
    await bed.settle();
    expect(await bed.check({ acknowledgements })).toMatchObject({ holds: true, acknowledgedBreaches: 2 });
    for (const guest of ['dee', 'eve']) await bed.book(guest, 'r1');
    await bed.settle();
    rewrite('rooms', (event) => [isAt(event, 'room-r1', 3) ? { ...event, id: 'another' } : event]);
    expect(broken(await bed.check({ acknowledgements }))).toEqual({
      'log-holds-every-event': 'room-r1: the log has other events than the store',
      'a-room-is-not-held-twice': 'r1: it was wanted twice (and once more since)',
    });
  });
});
