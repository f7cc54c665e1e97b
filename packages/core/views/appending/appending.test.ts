import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { get } from '../../http/route.ts';
import { HistoryExpired } from '../../retention/notice.ts';
import { billing } from '../conformance/hotel.ts';
import { ViewTestBed, type Pod } from '../conformance/test-bed.ts';
import type { ViewedEvent } from '../definition.ts';
import type { ViewStore } from '../store/port.ts';
import { view } from '../view.ts';

let clock: VirtualClock;
let bed: ViewTestBed;
beforeEach(() => {
  clock = new VirtualClock();
  bed = new ViewTestBed(clock);
});
afterEach(() => bed.stop());

const row = z.object({ bookingId: z.string(), cents: z.int() });
type Charge = z.output<typeof row>;

const base = { from: [billing], row, key: 'bookingId', appends: true } as const;
const on = { Charged: (_: unknown, charged: Charge) => (charged.cents === 0 ? undefined : charged) };
const charges = view('charges', { ...base, revision: 1, expiresWith: 'billing.bill', on });
const keyOfEvent = (_: unknown, { stream, version }: ViewedEvent) => `${stream}/${version}`;
const rowForEach = (version = 1, revision = 0) =>
  view('charges', { from: [billing], row, key: keyOfEvent, by: ['bookingId'], version, revision, on });

const routes = [get('/bookings/{bookingId}/charges', charges)];
const REBUILD = '/views/desk.charges/rebuild';
const charge = (bookingId: string, cents: number, stream = `bill-${bookingId}`) =>
  bed.emit(stream, billing.Charged, { bookingId, cents });
const centsOf = (items: unknown) => (items as Charge[]).map(({ cents }) => cents);
const read = async (pod: Pod, bookingId: string, after: string) =>
  centsOf((await pod.get(`/bookings/${bookingId}/charges?after=${after}`)).body['items']);

async function rebuild(pod: Pod, query = ''): Promise<Record<string, unknown>> {
  await pod.request('POST', REBUILD + query);
  await clock.sleep(5_000);
  return (await pod.get(REBUILD)).body;
}

test('each event adds its entry once, and a read waits for it', async () => {
  const pod = await bed.start(routes);
  const first = bed.write('bill-a', billing.Charged, { bookingId: 'a', cents: 1 });
  await bed.publish(first, first);
  expect(await read(pod, 'a', first.after)).toEqual([1]);
  await bed.publish(first);
  await charge('b', 9);
  await charge('a', 1);
  expect(await read(pod, 'a', await charge('a', 0))).toEqual([1, 1]);
  expect((await pod.get('/views/desk.charges/rows?row.key=b')).body).toEqual({ items: [{ bookingId: 'b', cents: 9 }] });
});

test('a further entry neither loads nor writes the earlier ones of its key', async () => {
  const traffic: unknown[] = [];
  const watched = (store: ViewStore): ViewStore => ({
    ...store,
    load(generation, wanted) {
      traffic.push(...wanted.keys);
      return store.load(generation, wanted);
    },
    commit(to, changes) {
      traffic.push(...changes.rows, ...(changes.entries?.added ?? []));
      return store.commit(to, changes);
    },
  });
  for (let n = 1; n <= 300; n += 1) await charge('a', n);
  const { reader } = await bed.startReader(charges, watched);
  traffic.length = 0;
  const { items } = await reader.list({ where: { bookingId: 'a' }, limit: 1_000, after: await charge('a', 301) });
  expect(centsOf(items)).toEqual(Array.from({ length: 301 }, (_, n) => n + 1));
  expect(traffic).toEqual([{ term: 'bookingId=a', entries: ['{"bookingId":"a","cents":301}'] }]);
});

test('pages go on within a pack, and a cursor ends with its generation', async () => {
  for (const cents of [1, 2, 3]) await charge('a', cents);
  const { pod, reader } = await bed.startReader(charges);
  const where = { bookingId: 'a' };
  const { items, nextCursor: cursor } = await reader.list({ where, limit: 2 });
  const rest = await reader.list({ where, cursor, after: await charge('a', 4) });
  expect([centsOf(items), centsOf(rest.items), rest.nextCursor]).toEqual([[1, 2], [3, 4], undefined]);
  await rebuild(pod);
  await expect(reader.list({ where, cursor })).rejects.toMatchObject({ code: 'cursor-invalid' });
  await expect(reader.get('a')).rejects.toThrow('use list({ where: { bookingId } })');
});

test('stored rows of an event each are read as entries, and a rebuild packs them', async () => {
  const earlier = await bed.start([rowForEach()]);
  const first = bed.write('bill-a', billing.Charged, { bookingId: 'a', cents: 1 });
  await bed.publish(first);
  await charge('a', 2);
  await clock.sleep(1_000);
  await earlier.stop();
  const pod = await bed.start(routes);
  await bed.publish(first);
  const after = await charge('a', 3);
  expect(await read(pod, 'a', after)).toEqual([1, 2, 3]);
  expect(await rebuild(pod)).toMatchObject({
    state: 'done',
    comparison: { equal: true, live: 3, candidate: 3 },
    generations: [{ rows: 1 }, { rows: 3 }],
  });
  expect(await read(pod, 'a', after)).toEqual([1, 2, 3]);
  await pod.stop();
  await expect(bed.start([rowForEach(1, 2)])).rejects.toThrow('is stored with appends: true');
});

test('a rebuild names the keys whose entries differ', async () => {
  const worth = (factor: number) => {
    // No print sees into a bound function, so a release with another one starts on the same entries.
    const worthOf = ((cents: number) => (cents > 5 ? factor * cents : cents)).bind(undefined);
    return view('charges', { ...base, on: { Charged: (_, data) => ({ ...data, cents: worthOf(data.cents) }) } });
  };
  for (const key of ['a', '"', 'x'.repeat(250), '#']) await charge(key, 1, 'bill');
  await charge('#', 7, 'bill');
  await (await bed.start([worth(1)])).stop();
  expect(await rebuild(await bed.start([worth(2)]))).toMatchObject({
    state: 'differs',
    comparison: { live: 5, candidate: 5, differing: 1, examples: ['#'] },
  });
});

test("each tenant has its own entries, and they go with their key's aggregate", async () => {
  const { reader } = await bed.startReader(charges);
  const list = async (tenant: string, after: string) =>
    centsOf((await inTenant(tenant, () => reader.list({ where: { bookingId: 'a' }, after }))).items);
  const chargeOf = (tenant: string, cents: number) =>
    bed.emit(`bill-${scopedId(tenant, 'a')}`, billing.Charged, { bookingId: 'a', cents }, { tenant });
  const [ofAcme, ofGlobex] = [await chargeOf('acme', 1), await chargeOf('globex', 2)];
  expect([await list('acme', ofAcme), await list('globex', ofGlobex)]).toEqual([[1], [2]]);
  const notice = {
    streams: [`bill-${scopedId('acme', 'a')}`],
    tombstones: true,
    horizon: { before: 0, position: 0, firsts: [] },
  };
  const written = bed.write('engine.expired:1', HistoryExpired, notice, {
    source: sourceOf('billing'),
    tenant: 'acme',
  });
  await bed.publish({ ...written, topic: 'tradewind.billing' });
  await clock.sleep(1_000);
  expect(await inTenant('acme', () => reader.list())).toEqual({ items: [] });
  expect(await list('globex', ofGlobex)).toEqual([2]);
});

test('an entry under another key than that of its event is refused', () => {
  const moved = view('moved', { ...base, on: { Charged: (_, { cents }) => ({ bookingId: 'other', cents }) } });
  const { envelope } = bed.write('bill-a', billing.Charged, { bookingId: 'a', cents: 1 });
  expect(() => moved.evolve(undefined, envelope)).toThrow('an entry must have the bookingId of its event');
});

test.each<[() => unknown, string]>([
  [() => view('v', { ...base, key: () => 'all', on }), 'its key must be the name of a field'],
  [() => view('v', { ...base, sort: ['cents'], on }), 'can have no "sort"'],
  [() => view('v', { ...base, sql: true, on }), 'can have no "sql"'],
  [() => get('/charges', charges, { owner: 'cents' }), 'appends, so only its key bookingId can be the owner'],
  [() => get('/charges/{id}', charges), 'is read by bookingId alone'],
])('refusal %#', (declare, line) => expect(declare).toThrow(line));
