import { expect, test } from '@jest/globals';
import { consumerGroups } from '@tradewind/contracts/topology.ts';
import { verifyLedger } from '@tradewind/shop/demo/crash/verify-ledger.ts';
import { withBed } from '../../test/bed/bed.ts';
import { today, versionOf, type Version } from '../../test/bed/versions.ts';
import { sql } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { isBefore, type Release } from '../releases.ts';
import { header, Shop, type Order } from './clients/shop.ts';
import { holdAppends } from '../harness/hold-appends.ts';
import { groupsOf, listDeadLetters, POISONED_QUEUE, publishPoison, waitForParked } from '../harness/poison.ts';
import { say } from '../harness/progress.ts';
import { isCompose, reserveServers, startVersion, type RunningVersion } from '../harness/running-version.ts';
import { startedReleases } from '../harness/scope.ts';

const NOTIFICATIONS_QUEUE = 'notifications.orders';
const NAMES_NO_CALLER = ['0.1.0', '0.2.0'];

type Notifications = { items: { orderId: string }[] };
type Written = Awaited<ReturnType<typeof writeData>>;

const withId = (orderId: string) => ({ orderId, customerId: Shop.customerId });
const isAbout = (id: string) => (page: Notifications) => page.items.some(({ orderId }) => orderId === id);
const outcomeOf = ({ status, reason }: Order) => reason ?? status;

/**
 * The run of each release. Without containers they run concurrently, each awaited by a test: with `test.concurrent`, jest
 * would refuse every dynamic import once the first test has ended.
 */
const runs = new Map<Release, Promise<void>>();

test.each(startedReleases)("what the shop of $version has left opens on today's, and settles", async (release) => {
  if (isCompose) return withBed('servers', async (bed) => upgrade(release, await reserveServers(bed)));
  if (runs.size === 0) for (const each of startedReleases) runs.set(each, upgrade(each));
  await Promise.allSettled(runs.values());
  await runs.get(release);
});

async function upgrade(release: Release, settings: NodeJS.ProcessEnv = {}): Promise<void> {
  say(`${release.version} writes its data`);
  // The shop of 0.8.0 stores its data as a system without the option `defaults` does.
  const own = release.version === '0.8.0' && { TRADEWIND_DEFAULTS: '0.7' };
  const written = await writeData(await versionOf(release), { ...settings, ...own });
  say(`The data of ${release.version} opens on today's`);
  const running = await startVersion(today, { folder: written.folder, settings });
  try {
    const shop = await Shop.enter(running);
    await expectSameHistory(shop, written, release);
    await expectSagasToEnd(shop);
    await shop.customer.poll('/notifications', isAbout('retried'));
    await expectSameNotifications(shop, written);
    await resolveDeadLetters(shop, written);
    await resolveParkedRecords(shop, written);
    expect(await shop.waitForSaga((await shop.place()).body.orderId)).toMatchObject({ status: 'confirmed' });
    await expectStockToMatchOrders(shop);
    const report: string[] = [];
    const acknowledged = new Set([...written.acknowledged, ...shop.acknowledged]);
    const holds = await verifyLedger(written.folder, acknowledged, (line) => report.push(line));
    expect(holds || report.join('\n')).toBe(true);
  } finally {
    await running.stop();
  }
}

/**
 * Runs a release until it has unfinished work of each kind, and kills it.
 * @returns the release's responses, to compare with today's
 */
async function writeData(version: Version, settings: NodeJS.ProcessEnv) {
  const running = await startVersion(version, { settings });
  try {
    const shop = await Shop.create(running);
    const allowNotification = await refuseNotification(running, 'untold');
    await shop.place(withId('untold'));
    const answer = await shop.place({}, 'before-the-upgrade');
    const settled = await shop.waitForSaga(answer.body.orderId);
    // Parked records are in PostgreSQL, whichever log they came from.
    const parked = isCompose ? [] : await parkAnOrder(shop, running);
    const deadLetters = await waitForDeadLetters(shop);
    await allowNotification();
    const allowRetry = await refuseNotification(running, 'retried');
    await shop.waitForSaga((await shop.place(withId('retried'))).body.orderId);
    const trail = (await shop.customer.get<{ items: { actor: string }[] }>(`/orders/${settled.orderId}/events`)).body;
    const told = (await shop.customer.get<Notifications>('/notifications')).body.items;
    await killWithSagasInFlight(shop, running, allowRetry);
    const { folder } = running;
    return { folder, acknowledged: shop.acknowledged, answer, settled, trail, told, parked, deadLetters };
  } finally {
    await running.stop();
  }
}

/**
 * Makes a valid notification fail, so that it waits for a retry, and then becomes a dead letter.
 * @returns a function that repairs the cause
 */
async function refuseNotification(running: RunningVersion, orderId: string) {
  const url = running.databaseUrl('notifications');
  const [table, condition] = isBefore(running.version.name, '0.9.0')
    ? ['notifications', `order_id <> '${orderId}'`]
    : ['events', `stream <> 'notify-customer:${orderId}'`];
  await sql(url, `alter table ${table} add constraint refused check (${condition})`);
  return () => sql(url, `alter table ${table} drop constraint refused`);
}

/**
 * Parks a real order behind a record that cannot be handled.
 * @returns the parked records of each group
 */
async function parkAnOrder(shop: Shop, running: RunningVersion) {
  await publishPoison(running, 'parked');
  await shop.place(withId('parked'));
  const lots = groupsOf(running.version).map(async (group) => {
    const records = await waitForParked(shop, group, ({ length }) => length === 2);
    expect(records).toMatchObject([{ code: 'message-from-the-future' }, { code: 'waits-behind' }]);
    return { group, records };
  });
  return Promise.all(lots);
}

async function waitForDeadLetters(shop: Shop) {
  const queues = isCompose ? [NOTIFICATIONS_QUEUE] : [NOTIFICATIONS_QUEUE, POISONED_QUEUE];
  // Each look starts the command line, so they are rare.
  await waitUntil('dead letters', async () => (await listDeadLetters(shop)).length >= queues.length, {
    everyMs: 8_000,
  });
  const letters = await listDeadLetters(shop);
  expect(letters.map(({ queue }) => queue)).toEqual(queues);
  return letters;
}

/**
 * Kills the platform with sagas in flight. Locks keep the participants from answering, so that no saga can end before
 * the kill.
 * @param last runs just before the kill, which stops PostgreSQL too
 */
async function killWithSagasInFlight(shop: Shop, running: RunningVersion, last: () => Promise<unknown>): Promise<void> {
  const holds = [await holdAppends(running.databaseUrl('payments'))];
  try {
    for (const orderId of ['paying', 'cancelling']) {
      await shop.place(withId(orderId));
      await shop.waitForSaga(orderId, 'taking-payment');
    }
    holds.push(await holdAppends(running.databaseUrl('customers')));
    expect(await shop.operator.post('/orders/cancelling/cancel')).toMatchObject({ status: 202 });
    await shop.waitForSaga('cancelling', 'compensating');
    await shop.place(withId('reserving'));
    await shop.waitForSaga('reserving', 'reserving-credit');
    await last();
    await running.kill();
  } finally {
    await Promise.all(holds.map((release) => release()));
  }
}

async function expectSameHistory(shop: Shop, { answer, settled, trail }: Written, { version }: Release): Promise<void> {
  const again = await shop.place({}, 'before-the-upgrade');
  expect(again.body).toEqual(answer.body);
  expect(again.headers).toMatchObject({ location: header(answer, 'location'), 'idempotent-replay': 'true' });
  expect((await shop.customer.get(header(answer, 'location'))).body).toMatchObject({
    ...settled,
    updatedAt: expect.any(String),
  });
  // Releases up to 0.2.0 named the customer as the actor, no matter who had sent the request; today's code says `unknown`.
  const correct = (actor: string) =>
    NAMES_NO_CALLER.includes(version) ? actor.replace(/^customer:.*/, 'unknown') : actor;
  const items = trail.items.map((item) => ({ ...item, actor: correct(item.actor) }));
  expect((await shop.customer.get(`/orders/${settled.orderId}/events`)).body).toMatchObject({ ...trail, items });
}

/** Asserts that the stored notifications are shown as they were, and the name that was stored in clear too. */
async function expectSameNotifications({ customer }: Shop, { told, settled }: Written): Promise<void> {
  await customer.poll('/notifications', isAbout(settled.orderId));
  expect(told).not.toEqual([]);
  expect((await customer.get<Notifications>('/notifications')).body.items).toEqual(expect.arrayContaining(told));
  expect((await customer.get(`/customers/${Shop.customerId}`)).body).toMatchObject({ name: expect.any(String) });
}

async function expectSagasToEnd(shop: Shop): Promise<void> {
  expect(outcomeOf(await shop.waitForSaga('reserving'))).toBe('confirmed');
  expect(outcomeOf(await shop.waitForSaga('paying'))).toBe('confirmed');
  expect(outcomeOf(await shop.waitForSaga('cancelling'))).toBe('requested-by-customer');
}

async function resolveDeadLetters(shop: Shop, { deadLetters }: Written): Promise<void> {
  expect(await listDeadLetters(shop)).toMatchObject(deadLetters.map((letter) => ({ ...letter })));
  const isTold = isAbout('untold');
  await shop.customer.poll<Notifications>('/notifications', (page) => !isTold(page));
  const ids = deadLetters.filter(({ queue }) => queue === NOTIFICATIONS_QUEUE).map(({ id }) => id);
  expect(await shop.json('dead-letters', 'redrive', NOTIFICATIONS_QUEUE, ...ids)).toMatchObject({ redriven: 1 });
  await shop.customer.poll('/notifications', isTold);
}

/** The records of the group `order-history` are now those of each of its views, under the keys of a view. */
function toTodaysGroups(parked: Written['parked']) {
  return parked.flatMap(({ group, records }): { group: string; records: object[] }[] => {
    if (group !== 'order-history') return [{ group, records }];
    const copies = records.map(({ code }) => ({ id: expect.any(String), key: 'orders/parked', code }));
    return [consumerGroups.history, consumerGroups.trail].map((view) => ({ group: view, records: copies }));
  });
}

async function resolveParkedRecords(shop: Shop, written: Written): Promise<void> {
  const parked = toTodaysGroups(written.parked);
  for (const { group, records } of parked) {
    // A new release tries the first record once more, which changes only what is known of its last attempt.
    const retried = {
      attempts: expect.any(Number),
      lastAt: expect.any(String),
      reason: expect.stringContaining('placed.v99'),
    };
    const listed = await waitForParked(shop, group, () => true);
    expect(listed).toMatchObject([{ ...records[0], ...retried }, ...records.slice(1)]);
    const body = { reason: 'sent by hand' };
    const dropped = await shop.operator.post(`/parked/${group}/${listed[0]?.id}/drop`, { body });
    expect(dropped).toMatchObject({ status: 200, body: { state: 'dropped' } });
    await shop.json('parked', 'redrive', group, '--all');
  }
  if (parked.length > 0) expect(await shop.waitForSaga('parked')).toMatchObject({ status: 'confirmed' });
  for (const group of Object.values(consumerGroups)) await waitForParked(shop, group, ({ length }) => length === 0);
}

/** Asserts on the stock as the API shows it, which a migration may have to compute. The ledger reads only events. */
async function expectStockToMatchOrders({ operator }: Shop): Promise<void> {
  const sold = 2 * (await operator.get<{ items: Order[] }>('/orders?status=confirmed')).body.items.length;
  const { body } = await operator.get(`/products/${Shop.productId}`);
  expect(body).toMatchObject({ received: 1_000, available: 1_000 - sold, reserved: 0, sold });
}
