import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { z } from 'zod';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { get } from '../../http/route.ts';
import { billing, bookings, status, stay, takings } from '../conformance/hotel.ts';
import { delayCommits, ViewTestBed, type Pod } from '../conformance/test-bed.ts';
import type { ViewStore } from '../store/port.ts';
import { view } from '../view.ts';
import { Catalogues } from './catalogues.ts';
import { KEEP_UNUSED_VERSION_MS } from './reconciler.ts';

let clock: VirtualClock;
let bed: ViewTestBed;
beforeEach(() => {
  clock = new VirtualClock();
  bed = new ViewTestBed(clock);
});
afterEach(() => bed.stop());

const PATH = '/views/desk.takings/rebuild';
const PARKED = '/parked/desk.view.takings.v1';
const parts = (worth?: (cents: number) => number, version?: number) => [get('/takings/{id}', takings(worth, version))];
const double = (cents: number) => 2 * cents;
const charge = (stream: string, cents: number) => bed.emit(stream, billing.Charged, { bookingId: stream, cents });
const total = async (pod: Pod, after?: string) => {
  const { body } = await pod.get(`/takings/all${after ? `?after=${after}` : ''}`);
  return body['cents'] ?? body['code'];
};
const slowBuilds = (ms: number) => delayCommits(({ isLive }) => (isLive ? undefined : clock.sleep(ms)));
const generations = async (pod: Pod, path = PATH) =>
  ((await pod.get(path)).body['generations'] as { version: number; name: string }[]).map(
    ({ version, name }) => `${version} ${name}`,
  );

async function chargeMany(count: number): Promise<void> {
  for (let n = 0; n < count; n += 1) await charge(`b${n % 50}`, 1);
}

async function ended(pod: Pod, path = PATH): Promise<Record<string, unknown>> {
  while (/^(running|discarding)$/.test(String((await pod.get(path)).body['state']))) await clock.sleep(200);
  return (await pod.get(path)).body;
}

async function rebuild(pod: Pod, query = '', path = PATH): Promise<Record<string, unknown>> {
  expect((await pod.request('POST', path + query)).status).toBe(202);
  return ended(pod, path);
}

describe("an operator's rebuild", () => {
  test('writes go on, and no read on any replica misses one', async () => {
    await chargeMany(4_800);
    const pods = [await bed.start(parts(), slowBuilds(100)), await bed.start(parts(), slowBuilds(100))] as const;
    const rebuilt = rebuild(pods[0]);
    for (let n = 1; n <= 100; n += 1) {
      const after = await charge(`b${n % 7}`, 1);
      expect(await Promise.all(pods.map((pod) => total(pod, after)))).toEqual([4_800 + n, 4_800 + n]);
      await clock.sleep(20);
    }
    expect(await rebuilt).toMatchObject({ state: 'done', comparison: { equal: true, live: 1, candidate: 1 } });
    expect(await generations(pods[1])).toEqual(['1 live', '1 retired']);
  });

  test('a generation that differs is read only once it is accepted, and the old one can come back', async () => {
    await charge('a', 1);
    await (await bed.start(parts())).stop();
    const pod = await bed.start(parts(double));
    expect(await rebuild(pod)).toMatchObject({ state: 'differs', comparison: { differing: 1, examples: ['all'] } });
    expect(await total(pod, await charge('a', 10))).toBe(21);
    expect(await rebuild(pod, '?acceptDifferences=true')).toMatchObject({ state: 'done' });
    expect(await total(pod)).toBe(22);
    // The consumer last wrote to the generation that now is a candidate again.
    expect(await rebuild(pod, '?from=retired')).toMatchObject({ state: 'differs' });
    expect(await total(pod, await charge('a', 100))).toBe(222);
    await rebuild(pod, '?acceptDifferences=true');
    expect(await total(pod)).toBe(221);
    await pod.request('DELETE', '/views/desk.takings/retired');
    expect((await pod.request('POST', `${PATH}?from=retired`)).body).toMatchObject({ code: 'nothing-retired' });
  });

  test('rows that only one generation has are differences', async () => {
    const only = (...kept: string[]) => withOnly(kept.includes.bind(kept));
    const withOnly = (isKept: (id: string) => boolean) =>
      view('takings', {
        from: [billing],
        row: z.object({}),
        key: 'bookingId',
        on: { Charged: (_, { bookingId }) => (isKept(bookingId) ? {} : undefined) },
      });
    for (const stream of 'abcde') await charge(stream, 1);
    await (await bed.start([only('b', 'c', 'd')])).stop();
    const { comparison } = await rebuild(await bed.start([only('a', 'c', 'e')]));
    expect(comparison).toEqual({ equal: false, live: 3, candidate: 3, differing: 4, examples: ['a', 'b', 'd', 'e'] });
  });

  test('a discarded rebuild leaves no rows behind', async () => {
    await chargeMany(4_800);
    let store: ViewStore | undefined;
    const pod = await bed.start(parts(), (given) => slowBuilds(600)((store = given)));
    await pod.request('POST', PATH);
    await clock.until(async () => (await store?.countRows('takings.v1.2')) === 1);
    expect(await pod.metrics()).toContain('view_rebuild_running{view="takings"} 1');
    await pod.request('DELETE', PATH);
    expect(await ended(pod)).toMatchObject({ state: 'discarded', generations: [{ name: 'live', rows: 1 }] });
    await clock.until(async () => (await store?.countRows('takings.v1.2')) === 0);
  });

  test.each([3, 4, 5, 6, 7, 8, 9])(
    'another replica finishes it if the builder dies after its write number %d',
    async (last) => {
      await chargeMany(600);
      let left = Infinity;
      const dying = async <Result>(write: Promise<Result>): Promise<Result> => {
        const result = await write;
        if ((left -= 1) > 0) return result;
        doomed.kill();
        return new Promise(() => undefined);
      };
      const doomed: Pod = await bed.start(parts(), (store) => ({
        ...store,
        commit: (...args) => dying(store.commit(...args)),
        saveCatalogue: (...args) => dying(store.saveCatalogue(...args)),
      }));
      left = last;
      await doomed.request('POST', PATH);
      await clock.until(() => left <= 0);
      const heir = await bed.start(parts());
      const after = await charge('a', 1);
      expect(await ended(heir)).toMatchObject({ state: 'done' });
      await clock.until(async () => (await total(heir, after)) === 601);
    },
  );

  test('it leaves out what is parked or dropped, and begins again after a redrive', async () => {
    const unless = (bad: number) => (cents: number) => (cents === bad ? 0.5 : cents);
    await Promise.all([charge('a', 0.5), charge('b', 5_000), chargeMany(4_800)]);
    await (await bed.start(parts(unless(5_000)))).stop();
    const pod = await bed.start(parts(), slowBuilds(600));
    await pod.request('POST', `${PARKED}/1/drop`, undefined, { reason: 'no whole cents' });
    expect(await rebuild(pod)).toMatchObject({ state: 'done' });
    await pod.request('POST', PATH);
    await clock.sleep(700);
    await pod.request('POST', `${PARKED}/redrive`, undefined, {});
    expect(await ended(pod)).toMatchObject({ state: 'done', comparison: { equal: true } });
    expect(await total(pod)).toBe(9_800);
  });

  test('a generation that comes back gets the events that were redriven while it was retired', async () => {
    await charge('a', 1);
    const broken = await bed.start(parts((cents) => (cents === 10 ? 0.5 : cents)));
    for (const [stream, cents] of [
      ['a', 10],
      ['a', 100],
      ['b', 1_000],
    ] as const)
      await charge(stream, cents);
    await clock.sleep(60_000);
    expect(await rebuild(broken)).toMatchObject({ state: 'done', comparison: { equal: true, leftOut: 2 } });
    await broken.stop();
    const mended = await bed.start(parts());
    await mended.request('POST', `${PARKED}/redrive`, undefined, {});
    await clock.sleep(10_000);
    expect(await total(mended, await charge('a', 10_000))).toBe(11_111);
    expect(await rebuild(mended, '?from=retired')).toMatchObject({ state: 'done', comparison: { equal: true } });
    expect(await total(mended)).toBe(11_111);
  });

  test('it fails at an event that only the live generation could fold, which stays', async () => {
    await charge('a', 1);
    await (await bed.start(parts())).stop();
    const pod = await bed.start(parts(() => 0.5));
    expect(await rebuild(pod)).toMatchObject({ state: 'failed', error: { code: 'view-row-invalid' } });
    expect(await total(pod)).toBe(1);
  });
});

describe('a new version', () => {
  const book = (bookingId: string) =>
    bed.emit(bookingId, bookings.Requested, { bookingId, guestId: 'ann', roomId: 'r' });

  test('it is built beside the old one, each pod keeps to its own fold, and a rollback catches up', async () => {
    await chargeMany(4_800);
    const old = await bed.start(parts());
    const next = await bed.start(parts(double, 2), slowBuilds(1_500));
    expect(await total(next, await charge('a', 1))).toBe(4_801);
    expect(await next.metrics()).toContain('view_built{view="takings"} 0');
    await ended(next);
    let after = await charge('a', 1);
    expect([await total(old, after), await total(next, after)]).toEqual([4_802, 9_604]);
    await old.stop();
    after = await charge('a', 1);
    expect(await total(await bed.start(parts()), after)).toBe(4_803);
  });

  test('until it is built, it refuses what the old generation cannot answer', async () => {
    await book('a');
    await bed.start([status]);
    const changed = view('status', {
      from: [bookings],
      row: stay.extend({ floor: z.int() }),
      key: 'bookingId',
      by: ['floor'],
      version: 2,
      on: { Requested: (_, data) => ({ ...data, floor: 3 }) },
    });
    const pod = await bed.start(
      [get('/b', changed), get('/b/{id}', changed, { owner: 'guestId', shows: 'all' })],
      slowBuilds(5_000),
    );
    for (const path of ['/b/a', '/b?floor=3'])
      expect((await pod.get(path)).body).toMatchObject({ code: 'view-rebuilding' });
    expect((await pod.get('/b/a', 'customer:bob')).status).toBe(404);
    await ended(pod, '/views/desk.status/rebuild');
    expect((await pod.get('/b?floor=3')).body).toMatchObject({ items: [{ bookingId: 'a' }] });
  });

  test('other fields in "by" without a new version stop the start', async () => {
    await bed.start([status]);
    const changed = view('status', { from: [bookings], row: stay, key: 'bookingId', on: { Noted: (row) => row } });
    await expect(bed.start([changed])).rejects.toThrow('is stored with by: [guestId, roomId]: raise its version');
  });

  test('a build folds a cause before its effect in another topic', async () => {
    const paid = view('paid', {
      from: [bookings, billing],
      row: z.object({ paid: z.boolean() }),
      key: 'bookingId',
      by: ['paid'],
      on: { Charged: (row) => row && { paid: true }, Requested: () => ({ paid: false }) },
    });
    for (const bookingId of 'abcdefgh') await book(bookingId).then(() => charge(bookingId, 1));
    const pod = await bed.start([get('/paid', paid)]);
    expect((await pod.get('/paid?paid=true')).body['items']).toHaveLength(8);
  });

  test('a version that no longer runs is dropped with its parked records, and built again if it comes back', async () => {
    await Promise.all([charge('a', 1), charge('a', 0.5)]);
    let store: ViewStore | undefined;
    const old = await bed.start(parts(), (given) => (store = given));
    const next = await bed.start(parts(double, 2));
    await clock.sleep(200_000);
    await next.request('DELETE', '/views/desk.takings/retired');
    expect(await generations(next)).toEqual(['2 live', '1 live']);
    await old.stop();
    if (store)
      await new Catalogues(store, takings()).change((is) => ({ ...is, usedAt: is.usedAt - KEEP_UNUSED_VERSION_MS }));
    await clock.sleep(15_000);
    expect(await generations(next)).toEqual(['2 live']);
    expect([
      await store?.countRows('takings.v1.1'),
      bed.memory.of('desk').lot.group('desk.view.takings.v1').records.size,
    ]).toEqual([0, 0]);
    expect(await total(await bed.start(parts()))).toBe(1);
  });
});
