import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { bookings, status } from './conformance/hotel.ts';
import { ViewTestBed } from './conformance/test-bed.ts';
import { scopedKey } from './fold/scope.ts';

let clock: VirtualClock;
let bed: ViewTestBed;
beforeEach(() => {
  clock = new VirtualClock();
  bed = new ViewTestBed(clock);
});
afterEach(() => bed.stop());

const tenants = ['acme', 'globex', undefined];
const book = (tenant: string | undefined, bookingId: string) =>
  bed.emit(
    `booking-${scopedId(tenant, bookingId)}`,
    bookings.Requested,
    { bookingId, guestId: 'ann', roomId: `of ${tenant}` },
    tenant === undefined ? {} : { tenant },
  );

test('each tenant reads its own rows under the same keys, also after a rebuild', async () => {
  const { pod, reader } = await bed.startReader(status);
  const check = async (tenant: string | undefined, after?: string) => {
    const own = ['a', 'b'].map((bookingId) => ({ bookingId, roomId: `of ${tenant}` }));
    expect(await reader.get('b', { after })).toMatchObject({ ...own[1] });
    expect(await reader.list({ where: { guestId: 'ann' } })).toMatchObject({ items: own });
    const { nextCursor: cursor } = await reader.list({ limit: 1 });
    expect(await reader.list({ cursor })).toMatchObject({ items: [own[1]] });
  };
  for (const tenant of tenants) {
    const [first, after] = [await book(tenant, 'a'), await book(tenant, 'b')];
    await inTenant(tenant, () => reader.get('a', { after: first }).then(() => check(tenant, after)));
  }
  await pod.request('POST', '/views/desk.status/rebuild');
  await clock.sleep(5_000);
  expect((await pod.get('/views/desk.status/rebuild')).body).toMatchObject({ state: 'done', comparison: { live: 6 } });
  for (const tenant of tenants) await inTenant(tenant, () => check(tenant));
});

test("neither a key nor a token shows anything of another tenant's row", async () => {
  const { reader } = await bed.startReader(status);
  const after = await book('acme', 'a');
  await inTenant('acme', () => reader.get('a', { after }));
  for (const tenant of ['globex', undefined])
    await inTenant(tenant, async () => {
      for (const key of ['a', 'acme/a', scopedKey('acme', 'a')]) expect(await reader.get(key)).toBeUndefined();
    });
  expect(await inTenant('globex', () => reader.get('a', { after }))).toBeUndefined();
  // This service declares no first tenant, so a reader without one waits, and must not learn that the write has arrived.
  await expect(reader.get('a', { after })).rejects.toMatchObject({ code: 'view-behind' });
});

test('an event whose key or tenant imitates another scope is not folded', () => {
  const stepOf = (bookingId: string, more = {}) =>
    status.fold.stepOf(bed.write('s', bookings.Cancelled, { bookingId }, more).envelope);
  expect(() => stepOf(scopedKey('acme', 'a'))).toThrow('without NUL');
  expect(() => stepOf('a', { tenant: 'acme\0x' })).toThrow('the tenant of the event is not a valid id');
});
