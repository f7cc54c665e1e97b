import { expect, test } from '@jest/globals';
import { verifyLedger } from '@tradewind/shop/demo/crash/verify-ledger.ts';
import { today, versionOf } from '../../test/bed/versions.ts';
import { sql } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { say } from '../harness/progress.ts';
import { isCompose, startVersion, type RunningVersion } from '../harness/running-version.ts';
import { startedReleases } from '../harness/scope.ts';
import { Shop, type Order } from './clients/shop.ts';

type Trail = { items: { actor: string }[] };

const IS_ALL_READ = `
  select from log.leases join log.partitions using (partition_id) having coalesce(bool_and(position = next_offset), true)`;

/** The invariants of the ledger that compare something with the log. */
const OF_THE_LOG = /^✗ (log-holds-every-event|views-equal-their-fold) /;

(isCompose ? test.skip : test).each(startedReleases)(
  'the orders of $version keep their rows and trails where the log has lost them',
  async (release) => {
    say(`${release.version} takes orders, and loses its log`);
    const old = await startVersion(await versionOf(release));
    const { shown, acknowledged } = await writeOrders(old).finally(() => old.stop());
    const running = await startVersion(today, { folder: old.folder });
    try {
      const shop = await Shop.enter(running);
      expect(await readHistory(shop)).toMatchObject(shown);
      const { orderId } = await shop.waitForSaga((await shop.place()).body.orderId);
      const { orders, counts } = await readHistory(shop);
      expect(orders.map((each) => each.orderId)).toEqual([orderId, ...shown.orders.map((each) => each.orderId)]);
      expect(counts).toMatchObject({ orders: { placed: 0, confirmed: 2, cancelled: 1 }, sagas: { ended: 3 } });
      const rebuilt = await running.tradewind('projections', 'rebuild', 'order-history.orders', '--json');
      expect(JSON.parse(rebuilt.out)).toMatchObject({ state: 'differs', comparison: { live: 3, candidate: 1 } });
      const report: string[] = [];
      await verifyLedger(old.folder, new Set([...acknowledged, orderId]), (line) => report.push(line));
      const lines = report.join('\n').split('\n');
      expect(lines).toContainEqual(expect.stringMatching(OF_THE_LOG));
      expect(lines.filter((line) => line.startsWith('✗') && !OF_THE_LOG.test(line))).toEqual([]);
    } finally {
      await running.stop();
    }
  },
);

/** Lets one order be confirmed and one be cancelled, and then empties the log as its retention would. */
async function writeOrders(running: RunningVersion) {
  const shop = await Shop.create(running);
  for (const paymentMethod of ['card-ok', 'card-declined'])
    await shop.waitForSaga((await shop.place({ paymentMethod })).body.orderId);
  const brokers = running.databaseUrl('brokers');
  await waitUntil('all groups at the end of the log', async () => (await sql(brokers, IS_ALL_READ)).length > 0);
  const shown = await readHistory(shop);
  await sql(brokers, 'update log.partitions set first_offset = next_offset; delete from log.records');
  return { shown, acknowledged: shop.acknowledged };
}

async function readHistory({ customer, operator }: Shop) {
  const orders = (await customer.get<{ items: Order[] }>('/orders')).body.items;
  const trails = [];
  for (const { orderId, version } of orders) {
    const { items } = (await customer.get<Trail>(`/orders/${orderId}/events?minVersion=${version}`)).body;
    // Releases up to 0.2.0 guessed the actor, and `shop.compat.ts` checks what has become of that.
    trails.push(items.map(({ actor: _, ...item }) => item));
  }
  return { orders, trails, counts: (await operator.get('/history/counts')).body };
}
