import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import {
  aggregate,
  contract,
  get,
  id,
  on,
  personal,
  post,
  saga,
  service,
  webhook,
  worker,
  z,
  type Part,
} from 'tradewind';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';

const order = z.object({ orderId: id });
const shop = contract('shop', {
  commands: { Note: order, Ship: order },
  events: {
    Paid: order.extend({ payer: personal(z.string(), { subject: 'orderId' }) }),
    Revoked: order,
    Noted: order,
    Shipped: order,
  },
});
const DAY_MS = 86_400_000;

let bed: SystemTestBed;
let shipped: string[];
beforeEach(() => void ([bed, shipped] = [new SystemTestBed(), []]));
afterEach(() => bed.stop());

const notice = order.extend({ id, says: z.enum(['Paid', 'Revoked', 'Note']) });
const receivers = [
  webhook(shop, 'provider', {
    path: '/provider',
    headers: [],
    verify: ({ body }) => notice.parse(JSON.parse(body.toString())),
    id: (delivery) => delivery.id,
    key: 'orderId',
    handle: ({ says, orderId }) =>
      says === 'Paid' ? shop.Paid({ orderId, payer: 'Ada Lovelace' }) : shop[says]({ orderId }),
  }),
  aggregate(shop, 'note', { id: 'orderId', initial: {}, decide: { Note: shop.Noted }, evolve: {} }),
  worker(shop.Ship, { run: (data) => (shipped.push(data.orderId), shop.Shipped(data)) }),
  post('/notes', shop.Note),
];
const shopWith = (...parts: Part[]) => service(shop, [...receivers, ...parts]);
const begin = saga(shop, 'order', { input: order, id: 'orderId' });
const SHIP = { done: shop.Shipped, pivot: true };

async function note(replica: Replica, orderId: string): Promise<void> {
  await bed.request(replica, 'POST /notes', { body: { orderId } });
  await bed.clock.sleep(2_000);
}

describe('an event that comes before its saga', () => {
  const WAIT = { key: 'orderId', timeout: '5s' } as const;
  const paid = begin.waitFor(shop.Paid, WAIT);
  const revoke = ({ orderId }: { orderId: string }) => ({ id: orderId, reason: 'revoked' });
  const deliver =
    (says: string, deliveryId = 'd1') =>
    (replica: Replica) =>
      bed.request(replica, 'POST /provider', { body: { id: deliveryId, orderId: 'o1', says } });
  const byRoute = (replica: Replica) => note(replica, 'o1');
  const twice = (replica: Replica) => deliver('Paid')(replica).then(() => deliver('Paid', 'd2')(replica));
  const again = paid.waitFor(shop.Paid, { ...WAIT, name: 'again' });
  const [CONFIRMED, TIMED_OUT] = [{ outcome: 'confirmed' }, { reason: 'step-timed-out' }];

  test.each<[string, typeof begin, (replica: Replica) => Promise<unknown>, number, object]>([
    ['counts if a webhook has it', paid, deliver('Paid'), 3_000, CONFIRMED],
    ['counts for a later wait', begin.wait('1s').waitFor(shop.Paid, WAIT), deliver('Paid'), 3_000, CONFIRMED],
    ['counts in a flow', begin.waitFor(shop.Paid, { ...WAIT, when: () => true }), deliver('Paid'), 3_000, CONFIRMED],
    ["counts if a webhook's command causes it", begin.waitFor(shop.Noted, WAIT), deliver('Note'), 3_000, CONFIRMED],
    ['ends only one wait', again, deliver('Paid'), 3_000, TIMED_OUT],
    ['ends one wait each', again, twice, 3_000, CONFIRMED],
    ['expires after a week', paid, deliver('Paid'), 7 * DAY_MS + 1_000, TIMED_OUT],
    [
      'cancels',
      begin.step(shop.Ship, SHIP).cancelOn(shop.Revoked, revoke),
      deliver('Revoked'),
      3_000,
      { reason: 'revoked' },
    ],
    ['is dropped if no webhook has it', begin.waitFor(shop.Noted, WAIT), byRoute, 3_000, TIMED_OUT],
    ['counts if its wait says early', begin.waitFor(shop.Noted, { ...WAIT, early: true }), byRoute, 3_000, CONFIRMED],
    [
      'cancels if cancelOn says early',
      paid.cancelOn(shop.Noted, revoke, { early: true }),
      byRoute,
      3_000,
      { reason: 'revoked' },
    ],
  ])('%s', async (...[, ordering, cause, earlierMs, expected]) => {
    const declared = shopWith(post('/orders', ordering), get('/orders/{id}', ordering));
    const first = await bed.start(declared);
    await cause(first);
    await bed.clock.sleep(2_000);
    expect((await bed.request(first, 'GET /orders/o1')).status).toBe(404);
    expect(JSON.stringify(bed.stored('shop'))).not.toContain('Lovelace');
    await expectLedgerToHold(bed, declared);
    await first.stop();
    await bed.clock.sleep(earlierMs);
    const next = await bed.start(declared);
    expect((await bed.request(next, 'POST /orders', { body: { orderId: 'o1' } })).status).toBe(202);
    expect(await ending(bed, next, '/orders/o1')).toMatchObject(expected);
    expect(shipped).toEqual([]);
    await expectLedgerToHold(bed, declared);
  });

  test('loses its personal data by an erasure', async () => {
    const declared = shopWith(paid);
    const replica = await bed.start(declared);
    await deliver('Paid')(replica);
    await bed.clock.sleep(2_000);
    const search = async () => (await bed.request(replica, 'GET /personal-data/shop/events?subject=o1')).body;
    expect(JSON.stringify(await search())).toMatch(/saga-event-kept[^]*Lovelace/);
    await bed.request(replica, 'POST /personal-data/shop/erasures', { body: { subject: 'o1' } });
    expect(JSON.stringify(await search())).toMatch(/saga-event-kept/);
    expect(JSON.stringify(await search())).not.toContain('Lovelace');
    await expectLedgerToHold(bed, declared);
  });
});

describe.each<[string, (options: { from?: 'now' | 'beginning' }) => Part]>([
  ['saga', (options) => begin.startOn(shop.Noted, (data) => data, options).step(shop.Ship, SHIP)],
  ['reaction', (options) => on(shop.Noted, options).send(shop.Ship)],
])('a new %s', (_, declare) => {
  async function release(orderId: string, ...parts: Part[]): Promise<void> {
    const replica = await bed.start(shopWith(...parts));
    await note(replica, orderId);
    await replica.stop();
  }

  test('is refused if there are earlier events, and it does not say whether they count', async () => {
    await release('old');
    await expect(bed.start(shopWith(declare({})))).rejects.toThrow("give it { from: 'now' } to skip them");
    expect(shipped).toEqual([]);
  });

  test.each([
    ['now', ['new', 'later']],
    ['beginning', ['old', 'new', 'later']],
  ] as const)('with from: %s acts on %j, and can then do without the option', async (from, ids) => {
    await release('old');
    await release('new', declare({ from }));
    await release('later', declare({}));
    expect(shipped).toEqual(ids);
  });

  test('needs no option without earlier events, and then misses none', async () => {
    await (await bed.start(shopWith(declare({})))).stop();
    await release('while-away');
    await release('new', declare({}));
    expect(shipped).toEqual(['while-away', 'new']);
  });
});

describe('a reaction whose changed command gives it another name', () => {
  const before = on(shop.Noted, { from: 'now' }).send(shop.Note, () => undefined);
  const changed = (name?: string) => on(shop.Noted, { from: 'now', ...(name && { name }) }).send(shop.Ship);
  beforeEach(async () => {
    await (await bed.start(shopWith(before))).stop();
    const between = await bed.start(shopWith());
    await note(between, 'unread');
    await between.stop();
  });

  test('is refused, and misses no event under its former name', async () => {
    await expect(bed.start(shopWith(changed()))).rejects.toThrow("give it { name: 'noted-note' }");
    await note(await bed.start(shopWith(changed('noted-note'))), 'new');
    expect(shipped.toSorted()).toEqual(['new', 'unread']);
  });

  test('starts once the former one is given up', async () => {
    await note(await bed.start(service(shop, [...receivers, changed()], { abandoned: ['noted-note'] })), 'new');
    expect(shipped).toEqual(['new']);
  });
});
