import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { generateOpenApi } from '@tradewind/chassis/http/openapi.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { get } from '../http/route.ts';
import { encodeWrite } from '../http/write-token.ts';
import type { Part } from '../parts/part.ts';
import { service } from '../services/service.ts';
import { inspect } from '../systems/runtime/manifest.ts';
import { snapshotInMemory } from './audit.ts';
import { billing, bookings, status, stay, takings } from './conformance/hotel.ts';
import { delayCommits, ViewTestBed, type Pod } from './conformance/test-bed.ts';
import type { ViewReader } from './declared-view.ts';
import { viewErrors } from './errors.ts';
import { foldRecords } from './fold/changes.ts';
import type { ViewStore } from './store/port.ts';
import { view } from './view.ts';

let clock: VirtualClock;
let bed: ViewTestBed;
beforeEach(() => {
  clock = new VirtualClock();
  bed = new ViewTestBed(clock);
});
afterEach(() => bed.stop());

const routes = [
  get('/bookings/{id}', status, { owner: 'guestId', shows: 'all' }),
  get('/bookings', status, { owner: 'guestId', shows: 'all' }),
  get('/rooms/{roomId}/bookings', status),
  get('/guests/{guestId}/bookings/{bookingId}', status, { owner: 'guestId', shows: 'all' }),
];
const book = (bookingId: string, guestId = 'ann', roomId = 'r1') =>
  bed.emit(bookingId, bookings.Requested, { bookingId, guestId, roomId });
const charge = (bookingId: string, cents: number) => bed.emit(bookingId, billing.Charged, { bookingId, cents });
const ids = ({ body }: Awaited<ReturnType<Pod['get']>>) =>
  (body['items'] as { bookingId: string }[]).map(({ bookingId }) => bookingId);
const total = async (pod: Pod) => (await pod.get('/takings/all')).body['cents'];
const takingsRoute = (worth?: (cents: number) => number) => [get('/takings/{id}', takings(worth))];

describe('declaring', () => {
  const base = { from: [bookings, billing], row: stay, key: 'bookingId', on: { Noted: () => undefined } } as const;

  test('what cannot work is a type error, and one line when types are not checked', () => {
    // @ts-expect-error Both contracts have this event.
    expect(() => view('v', { ...base, on: { Cancelled: () => undefined } })).toThrow(
      "write 'bookings.Cancelled' or 'billing.Cancelled'",
    );
    // @ts-expect-error No contract has this event.
    expect(() => view('v', { ...base, on: { Lost: () => undefined } })).toThrow('handles Lost, which is not an event');
    // @ts-expect-error The row has no such field.
    expect(() => view('v', { ...base, by: ['floor'] })).toThrow('has floor in "by"');
    expect(() =>
      // @ts-expect-error Noted has no room.
      view('v', { ...base, key: 'roomId', on: { Requested: (_, data) => data, Noted: (row) => row } }),
    ).toThrow('is roomId, which bookings.Noted lacks');
    // @ts-expect-error The row lacks fields.
    view('v', { ...base, on: { Noted: (_, data) => data } });
    // @ts-expect-error The literal is none of the schema's.
    view('v', { ...base, row: z.object({ is: z.enum(['a']) }), on: { Noted: () => ({ is: 'b' }) } });
  });

  test.each<[() => unknown, string]>([
    [() => view('v', { ...base, on: { Noted: (row) => row, 'bookings.Noted': (row) => row } }), 'two handlers'],
    [() => view('v', { ...base, row: z.object({ at: z.date() }) }), 'stores its rows as JSON'],
    [() => view('v', { ...base, row: z.object({ limit: z.int() }), by: ['limit'] }), 'rename the field'],
    [() => view('v', { ...base, version: 0 }), 'as its version'],
    [() => view('v', { ...base, on: {} }), 'at least one event'],
    [() => get('/states/{status}', status), 'filters by status: add that field to "by"'],
    [() => get('/floors/{floor}/bookings', status), 'filters by floor'],
    [() => get('/bookings', status, { owner: 'status', shows: 'all' }), 'lists by its owner status'],
    [() => get('/bookings/{id}', status, { owner: 'guest', shows: 'all' }), 'not a field of the view'],
  ])('refusal %#', (declare, line) => expect(declare).toThrow(line));

  test('events of the same name are told apart by their service', () => {
    const { fold } = view('last', {
      from: [bookings, billing],
      row: z.object({ what: z.string() }),
      key: (data, { service: from }) => (data.bookingId === 'skip' ? undefined : from),
      on: {
        'bookings.Cancelled': () => ({ what: 'stay' }),
        'billing.Cancelled': (_, __, { stream }) => ({ what: `bill of ${stream}` }),
      },
    });
    const records = [
      bed.write('b', bookings.Cancelled, { bookingId: 'b' }),
      bed.write('b', billing.Cancelled, { bookingId: 'b' }),
      bed.write('skip', billing.Cancelled, { bookingId: 'skip' }),
    ];
    expect(Object.fromEntries(foldRecords(fold, records).rows)).toEqual({
      bookings: '{"what":"stay"}',
      billing: '{"what":"bill of b"}',
    });
  });

  test('the routes of two views fit into one OpenAPI document', () => {
    const inspected = inspect(service(contract('desk'), [...routes, takings()]));
    const operations = inspected.routes.map(({ operationId }) => operationId);
    expect(new Set(operations).size).toBe(operations.length);
    const { paths } = generateOpenApi(inspected, { title: 'desk', version: '1' });
    expect(Object.keys(paths)).toEqual(expect.arrayContaining(['/bookings', '/views/desk.takings/rebuild']));
  });
});

describe('reading', () => {
  test('a row is made, changed and deleted by its events', async () => {
    const pod = await bed.start(routes);
    const row = { bookingId: 'b', guestId: 'ann', roomId: 'r1' };
    expect((await pod.get(`/bookings/b?after=${await book('b')}`)).body).toEqual({ ...row, status: 'pending' });
    let after = await bed.emit('b', bookings.Confirmed, row);
    expect((await pod.get(`/bookings/b?after=${after}`)).body).toEqual({ ...row, status: 'confirmed' });
    after = await bed.emit('b', bookings.Cancelled, row);
    expect(await pod.get(`/bookings/b?after=${after}`)).toMatchObject({ status: 404, body: { code: 'row-unknown' } });
    expect(await pod.metrics()).toContain('view_events_total{view="status",outcome="applied"} 3');
  });

  test('a list goes on by its cursor, and is filtered by path and query', async () => {
    await Promise.all([book('d'), book('a'), book('c', 'bob'), book('b', 'ann', 'r2')]);
    const pod = await bed.start(routes);
    const first = await pod.get('/bookings?limit=2');
    const last = await pod.get(`/bookings?limit=2&cursor=${String(first.body['nextCursor'])}`);
    expect([ids(first), ids(last), last.body['nextCursor']]).toEqual([['a', 'b'], ['c', 'd'], undefined]);
    expect(ids(await pod.get('/rooms/r1/bookings?guestId=ann'))).toEqual(['a', 'd']);
    for (const query of ['cursor=x', 'status=pending', 'limit=201', 'after=x'])
      expect((await pod.get(`/bookings?${query}`)).status).toBe(422);
  });

  test('a filter on an enum or a boolean takes only its values', async () => {
    const states = view('states', {
      from: [bookings],
      row: z.object({ state: z.enum(['open', 'shut']).optional(), paid: z.boolean() }),
      key: 'bookingId',
      by: ['state', 'paid'],
      on: { Requested: () => ({ state: 'open' as const, paid: false }) },
    });
    const after = await book('a');
    const pod = await bed.start([get('/states', states)]);
    expect((await pod.get(`/states?state=open&paid=false&after=${after}`)).body['items']).toHaveLength(1);
    for (const query of ['state=nope', 'paid=no']) expect((await pod.get(`/states?${query}`)).status).toBe(422);
  });

  test("to a customer, another's row looks like none", async () => {
    await Promise.all([book('a'), book('b', 'bob')]);
    const pod = await bed.start(routes);
    const asAnn = async (path: string) => {
      const answer = await pod.get(path, 'customer:ann');
      return { ...answer, body: { ...answer.body, instance: undefined } };
    };
    const none = await asAnn('/bookings/nobody');
    for (const path of ['/bookings/b', '/guests/bob/bookings/b', '/guests/ann/bookings/b'])
      expect(await asAnn(path)).toEqual(none);
    expect((await asAnn('/guests/ann/bookings/a')).status).toBe(200);
    expect((await asAnn('/bookings?limit=1')).body).toEqual({ items: [expect.objectContaining({ bookingId: 'a' })] });
    expect((await asAnn('/bookings?guestId=bob')).body).toEqual({ items: [] });
    expect([(await asAnn('/rooms/r1/bookings')).status, (await pod.get('/bookings', '')).status]).toEqual([403, 401]);
  });

  test('a read waits for its write on any replica, also if that ends with an event that the view does not know', async () => {
    const pods = [await bed.start(routes), await bed.start(routes)];
    const requested = bed.write('b', bookings.Requested, { bookingId: 'b', guestId: 'ann', roomId: 'r1' });
    const unknown = bed.write('b', bookings.Noted, { bookingId: 'b' }, { type: 'tradewind.saga.step-done.v7' });
    await clock.sleep(10_000);
    clock.after(700, () => void bed.publish(requested, unknown));
    const answers = await Promise.all(pods.map((pod) => pod.get(`/bookings?after=${unknown.after}`)));
    expect(answers.map(ids)).toEqual([['b'], ['b']]);
  });

  test('a write that does not arrive gives a 503, unless the view does not read its service', async () => {
    const pod = await bed.start(routes);
    const after = (from: string) =>
      pod.get(`/bookings?after=${encodeWrite({ service: from, stream: 'b', version: 2 })}`);
    await book('b');
    expect(await after('bookings')).toMatchObject({ status: 503, body: { code: 'view-behind' } });
    expect((await after('billing')).status).toBe(200);
  });

  test('another part reads typed rows, and an audit gets them with their positions', async () => {
    const readers: ViewReader<{ status: 'pending' | 'confirmed' }, 'roomId'>[] = [];
    const user: Part<unknown, never> = {
      kind: 'custom',
      uses: [status],
      create: (context) => ({ value: readers.push(context.use(status)) }),
    };
    await bed.start([user]);
    const after = await book('b');
    expect((await readers[0]?.get('b', { after }))?.status).toBe('pending');
    expect(await readers[0]?.list({ where: { roomId: 'r2' } })).toEqual({ items: [] });
    expect((await snapshotInMemory(bed.memory, 'desk', status))?.positions).toMatchObject([{ next: 1 }]);
  });
});

describe('each event takes effect once', () => {
  test('an older version is upcast; an event without a place in a stream is known by its id', async () => {
    const pod = await bed.start(takingsRoute());
    const type = 'tradewind.billing.charged.v1';
    const old = bed.write(
      'a',
      billing.Charged,
      { bookingId: 'a', cents: 0 },
      { type, data: { bookingId: 'a', euros: 2 } },
    );
    const derived = bed.write('a', billing.Charged, { bookingId: 'a', cents: 30 }, { streamversion: undefined });
    await bed.publish(old, derived, old, derived);
    expect((await pod.get(`/takings/all?after=${await charge('a', 4)}`)).body).toEqual({ cents: 234 });
  });

  test.each([1, 2, 3, 4, 5])(
    'with duplicates, lost answers and replicas that hang, on one row (seed %d)',
    async (seed) => {
      const random = seededRandom(seed);
      const upTo = (limit: number) => Math.floor(random.next() * limit);
      const faulty = (store: ViewStore): ViewStore => ({
        ...store,
        async commit(to, changes) {
          await clock.sleep(upTo(30) === 0 ? 8_000 : upTo(20));
          const result = await store.commit(to, changes);
          if (upTo(10) === 0) throw viewErrors.error('view-unavailable', 'the answer got lost');
          return result;
        },
      });
      const pods = [await bed.start(takingsRoute(), faulty), await bed.start(takingsRoute(), faulty)];
      const written = [];
      for (let n = 1; n <= 120; n += 1) {
        written.push(bed.write(`b${upTo(12)}`, billing.Charged, { bookingId: 'b', cents: n }));
        await bed.publish(...written.slice(-1 - upTo(3)));
        await clock.sleep(upTo(300));
        if (n % 40 !== 0) continue;
        pods.shift()?.kill();
        pods.push(await bed.start(takingsRoute(), faulty));
      }
      await clock.sleep(90_000);
      expect(await Promise.all(pods.map(total))).toEqual([7_260, 7_260]);
    },
  );
});

describe('parking', () => {
  const parked = async (pod: Pod) =>
    (await pod.get('/parked/desk.view.takings.v1?state=parked')).body['records'] as { id: string; code: string }[];
  const failOn = (bad: number) => (cents: number) => {
    if (cents === bad) throw viewErrors.error('view-unavailable', 'this only looks like an outage');
    return cents;
  };

  test('an event whose handler throws holds up its stream only, until a redrive folds them once', async () => {
    const broken = await bed.start(takingsRoute(failOn(2)));
    const failing = bed.write('a', billing.Charged, { bookingId: 'a', cents: 2 });
    await bed.publish(failing, failing);
    const after = await charge('a', 4);
    await Promise.all(['b', 'c', 'd', 'e', 'f', 'g', 'h', 'i'].map((stream) => charge(stream, 100)));
    expect((await broken.get(`/takings/all?after=${after}`)).status).toBe(503);
    expect(await total(broken)).toBe(800);
    expect((await parked(broken)).map(({ code }) => code)).toEqual([
      'view-fold-failed',
      'waits-behind',
      'waits-behind',
    ]);
    await broken.stop();
    const fixed = await bed.start(takingsRoute());
    await fixed.request('POST', '/parked/desk.view.takings.v1/redrive', undefined, {});
    expect((await fixed.get(`/takings/all?after=${after}`)).body).toEqual({ cents: 806 });
    expect(await parked(fixed)).toEqual([]);
  });

  test('a row that misfits, and a version from the future, are parked, also by the first build', async () => {
    await charge('a', 1);
    await charge('a', 0.5);
    await bed.emit('b', billing.Charged, { bookingId: 'b', cents: 1 }, { type: 'tradewind.billing.charged.v3' });
    const pod = await bed.start(takingsRoute());
    expect((await parked(pod)).map(({ code }) => code)).toEqual(['view-row-invalid', 'message-from-the-future']);
    expect(await total(pod)).toBe(1);
  });

  test('a key that no row can have is parked', async () => {
    const pod = await bed.start(routes);
    await bed.emit('b', bookings.Confirmed, { bookingId: 'x'.repeat(257) });
    await clock.sleep(1_000);
    expect((await pod.get('/parked/desk.view.status.v1')).body['records']).toMatchObject([
      { code: 'view-key-invalid' },
    ]);
  });

  test('an outage of the store parks nothing', async () => {
    let down = false;
    const outage = delayCommits(() => (down ? Promise.reject(viewErrors.error('view-unavailable')) : undefined));
    const pod = await bed.start(takingsRoute(), outage);
    down = true;
    await charge('a', 7);
    await clock.sleep(20_000);
    down = false;
    await clock.until(async () => (await total(pod)) === 7);
    expect(await parked(pod)).toEqual([]);
  });
});
