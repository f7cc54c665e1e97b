import { setTimeout as sleep } from 'node:timers/promises';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import type { KindSite } from '../kind/harness/restore-site.ts';
import { recoverWithRivals } from '../kind/harness/rival-recoveries.ts';
import { STORES, type Case } from './case.ts';
import type { ComposeSite } from './compose.ts';
import type { Site } from './site.ts';

const DATABASES = databasesOf(shop).map(({ name }) => name);
/** For this long before the restore, orders are acknowledged whose events never reach the log. */
const LOG_BLOCKED_MS = 1_200;

const commonCases: Case<Site>[] = [
  ...DATABASES.map((database) => restoring(database, [database])),
  { name: 'orders-unpublished', lost: ['orders'], losesSagas: true, prepare: backUpUnpublished },
  restoring('all', DATABASES),
  { name: 'all-stopped', lost: DATABASES, prepare: backUpForStop },
];

export const embeddedCases: Case<Site>[] = [
  ...commonCases,
  { ...restoring('stores-dry-run', STORES), first: 'dry-run' },
  { ...restoring('stores-interrupted', STORES), first: 'SIGINT' },
  { ...restoring('stores-killed', STORES), first: 'SIGKILL' },
  { name: 'brokers', lost: ['log'], prepare: (site) => site.backUp(['brokers']) },
];

export const composeCases: Case<ComposeSite>[] = [
  ...commonCases,
  { name: 'inventory-in-place', lost: ['inventory'], prepare: (site) => site.backUpForLoadInPlace('inventory') },
  { name: 'kafka-older', lost: ['log'], prepare: (site) => site.backUpKafkaVolume() },
  { name: 'kafka-lost', lost: ['log'], isHidden: true, prepare: async (site) => site.loseKafkaVolume },
];

export const kindCases: Case<KindSite>[] = [
  restoring('inventory', ['inventory']),
  restoring('orders', ['orders']),
  {
    ...restoring('orders-rivals', ['orders']),
    isFull: true,
    recover: ({ cluster }, run) => recoverWithRivals(cluster, run),
  },
  {
    name: 'volume',
    lost: DATABASES,
    isHidden: true,
    prepare: (site) => site.backUpForNewVolume(),
    recover: (site, run) => run().finally(() => site.startServices()),
  },
];

function restoring(name: string, lost: string[]): Case<Pick<Site, 'backUp'>> {
  return { name, lost, prepare: (site) => site.backUp(lost) };
}

/**
 * Backs up orders, and blocks the log shortly before the restore. The last orders then send commands but publish no
 * event, so their commands outlive their sagas.
 */
async function backUpUnpublished(site: Site): Promise<() => Promise<void>> {
  const putBack = await site.backUp(['orders']);
  return async () => {
    const unblock = await site.blockLog();
    await sleep(LOG_BLOCKED_MS).then(putBack).finally(unblock);
  };
}

/**
 * Backs up the databases, and restores them while no service runs, so the services must detect the restore at start.
 */
async function backUpForStop(site: Site): Promise<() => Promise<void>> {
  const putBack = await site.backUp(DATABASES);
  return async () => {
    await site.stopServices();
    await putBack();
    await site.startServices();
  };
}
