import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { openLedger } from '@tradewind/running-system/ledger.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { embeddedDatabasesOf } from '@tradewind/running-system/databases.ts';
import { formatCheckResult } from '@tradewind/ledger/format.ts';
import { waitUntilSettled } from '@tradewind/ledger/wait.ts';
import { countAttempts } from '@tradewind/shop/load/attempts.ts';
import { findOrders } from '@tradewind/shop/load/find-orders.ts';
import { acknowledgedOrders } from '@tradewind/shop/load/load-run.ts';
import { Bed } from '../../../test/bed/bed.ts';
import { today, versionOf, type Version } from '../../../test/bed/versions.ts';
import { serviceNames } from '../../../test/harness/shop-processes.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { releases } from '../../releases.ts';
import { say } from '../harness/progress.ts';
import { followLocations } from './location-follower.ts';
import { PATIENCE_MS, prepareShop } from './shop-under-load.ts';
import { countWork, startNotingAppends, workOf } from './work.ts';

const RUN = 'rolling';
/** The units of work (see `workOf`) that each of two concurrent versions must do before the replaced one is stopped. */
const WORK_SIDE_BY_SIDE = 20;
/** This many orders must settle on one version alone. */
const ORDERS_ALONE = 100;
/** The settings that the changelog asks for while processes of a release still run, by its version. */
const UPGRADE_SETTINGS: Record<string, Record<string, string>> = {};

const release = await versionOf(releases.at(-1)!);
const bed = new Bed(RUN);
const { fleet, client, load, plan, databaseUrl } = await prepareShop(bed, {
  run: RUN,
  versions: [release, today],
  databases: embeddedDatabasesOf(shop),
  settings: UPGRADE_SETTINGS[release.name] ?? {},
});
beforeAll(() => startNotingAppends(databaseUrl));
afterAll(() => bed.close());

test(`${release.name} is upgraded to today's service by service under load, and rolled back`, async () => {
  await load.start();
  const lines = [{ productId: plan.products[0]!.productId, quantity: 1 }];
  const order = { customerId: plan.customers[0]!.customerId, paymentMethod: 'card-ok', lines };
  const over = new AbortController();
  const following = followLocations(client, order, over.signal);
  try {
    await settleOrdersOn(release);
    for (const service of serviceNames) await replace(service, release, today);
    await settleOrdersOn(today);
    // The rollback uses the upgrade's order, so that each pair of services meets in both mixtures of versions.
    for (const service of serviceNames) await replace(service, today, release);
    await settleOrdersOn(release);
  } finally {
    over.abort();
    await load.stop();
  }
  const followed = await following;
  const databases = Object.fromEntries(embeddedDatabasesOf(shop).map((name) => [name, databaseUrl(name)]));
  const ledger = await openLedger(shop, { topology: 'embedded', databases });
  const check = () => ledger.check(() => [...acknowledgedOrders(load), ...followed.acknowledged]);
  const verdict = await waitUntilSettled(check, { clock, waitMs: PATIENCE_MS }).finally(() => ledger.close());
  const counts = countAttempts(load.attempts, await findOrders(databases, RUN));
  say(`Orders: ${listCounts({ ...counts })}`);
  say(`Requests that failed and were sent again: ${listCounts(load.resends)}`);
  say(`Reads that failed, of ${load.reads.sent} sent once: ${listCounts(load.reads.failed)}`);
  say(
    `Further orders whose Location was read at once: ${followed.acknowledged.length}, ${followed.misses.length} in vain`,
  );
  say(formatCheckResult(verdict));

  expect(load.anomalies).toEqual([]);
  expect(followed.misses).toEqual([]);
  expect(fleet.deaths).toBe(0);
  // On a busy machine a read may be shed or time out, but a 4xx, 500 or 502 would mean that the versions are
  // incompatible.
  expect(Object.keys(load.reads.failed).filter((failure) => /: (4\d\d|50[02])\b/.test(failure))).toEqual([]);
  expect(counts).toMatchObject({ refused: 0, lost: 0, unexpected: 0, twice: 0 });
  expect(verdict).toMatchObject({ holds: true, inFlight: 0, parkedRecords: [] });
}, 1_800_000);

async function settleOrdersOn(version: Version): Promise<void> {
  const goal = load.settled + ORDERS_ALONE;
  await waitUntil(`orders that settle on ${version.name} alone`, () => load.settled >= goal, { withinMs: PATIENCE_MS });
  say(`${version.name} alone: ${load.settled} orders have settled so far`);
}

/** Starts the next version of a service, lets both versions work side by side, and stops the earlier one. */
async function replace(service: string, from: Version, to: Version): Promise<void> {
  await fleet.start(service, to);
  const countBoth = () =>
    Promise.all([from, to].map((version) => countWork(fleet.processOf(service, version), version, databaseUrl)));
  const before = await countBoth();
  let done: number[] = [];
  const haveBothWorked = async () => {
    done = (await countBoth()).map((count, at) => count - before[at]!);
    return done.every((count) => count >= WORK_SIDE_BY_SIDE);
  };
  await waitUntil(`work by both versions of ${service}`, haveBothWorked, { withinMs: PATIENCE_MS, everyMs: 500 });
  say(`  ${service} side by side, ${workOf[service]?.unit}: ${done[0]} by ${from.name}, ${done[1]} by ${to.name}`);
  await fleet.stop(service, from);
}

function listCounts(counts: Readonly<Record<string, number>>): string {
  const listed = Object.entries(counts).map(([name, count]) => `${count} ${name}`);
  return listed.join(', ') || 'none';
}
