import { cacheToken } from '@tradewind/client/cache-token.ts';
import { RetryingClient } from '@tradewind/client/client.ts';
import { startCompose, type ComposePlatform } from '@tradewind/run/compose/platform.ts';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import { registerWorkload } from '@tradewind/shop/demo/register.ts';
import type { Workload } from '@tradewind/shop/demo/workload.ts';
import { findOrders } from '@tradewind/shop/load/find-orders.ts';
import { createLocalLoad } from '@tradewind/shop/load/load-run.ts';
import { createLongWorkload } from '@tradewind/shop/load/long-workload.ts';
import { Bed } from '../../test/bed/bed.ts';
import { prepareShopOnCompose } from '../../test/bed/shop.ts';
import { faultTargetsOf } from './faults.ts';
import type { LocalTestBed } from './test-bed.ts';

export const RETRY_WINDOW_MS = 180_000;

/** A running platform with customers and products, for tests to inject faults into. */
export interface ComposeTestBed extends LocalTestBed {
  platform: ComposePlatform;
  /** A token of an operator. */
  token(): Promise<string>;
  plan: Workload;
}

/**
 * Starts a platform on compose for a test.
 * @param name prefix for containers and data folder.
 * @param seed decides what clients do
 */
export async function openComposeTestBed(name: string, seed = 1): Promise<ComposeTestBed> {
  const bed = new Bed(name);
  const platform = await startCompose({ ...(await prepareShopOnCompose(name, bed.folder)), atEnd: 'remove-all' });
  bed.defer(() => platform.stop());
  bed.isKept = process.env.E2E_LOGS === '1';
  const plan = createLongWorkload(seed);
  const token = cacheToken(() => platform.token({ operator: 'e2e' }));
  const testBed: ComposeTestBed = {
    platform,
    targets: faultTargetsOf(platform),
    plan,
    token,
    acknowledged: [],
    bed,
    createLoad: (run, perSecond) =>
      createLocalLoad({ origin: () => platform.origin, token, plan, run, perSecond, persist: RETRY_WINDOW_MS }),
    checkLedger: () => platform.checkLedger(() => testBed.acknowledged),
    findOrders: (run) => findOrders(readAnnouncement(platform.folder)!.databases, run),
    describePending: () => describePending(platform),
  };
  const client = new RetryingClient({
    origin: () => platform.origin,
    token: testBed.token,
    retryWindowMs: RETRY_WINDOW_MS,
  });
  try {
    await registerWorkload(client, testBed.plan, name, () => undefined);
  } catch (error) {
    await platform.stop();
    throw error;
  } finally {
    await client.close();
  }
  return testBed;
}

/**
 * Describes where orders may be waiting: services that are down, groups, outboxes, and queues that are not known to be
 * empty.
 */
async function describePending(platform: ComposePlatform): Promise<string> {
  const services = platform.services
    .map(({ name, pid, restarts }) => `${name} ${pid === undefined ? 'is not running' : `died ${restarts} times`}`)
    .join(', ');
  try {
    const { queues, groups, outboxes } = await platform.status();
    const waiting = queues.filter(({ ready, unsettled, retrying, dead }) =>
      [ready, unsettled, retrying, dead].some((count) => count !== 0),
    );
    return `${services}; ${JSON.stringify({ waiting, groups, outboxes })}`;
  } catch (error) {
    return `${services}; ${error instanceof Error ? error.message : String(error)}`;
  }
}
