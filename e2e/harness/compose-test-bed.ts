import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { RetryingClient } from '@tradewind/client/client.ts';
import { cacheToken } from '@tradewind/client/cache-token.ts';
import { startCompose, type ComposeOptions, type ComposePlatform } from '@tradewind/compose/platform.ts';
import { portVariables, type ServerPorts } from '@tradewind/compose/servers/docker.ts';
import { findFreeServerPorts } from '@tradewind/compose/servers/free-ports.ts';
import { registerWorkload } from '@tradewind/shop/demo/register.ts';
import type { Workload } from '@tradewind/shop/demo/workload.ts';
import type { Announcement } from '@tradewind/running-system/connection-info.ts';
import { findOrders } from '@tradewind/shop/load/find-orders.ts';
import { createLongWorkload } from '@tradewind/shop/load/long-workload.ts';
import { createLocalLoad } from '@tradewind/shop/load/load-run.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { faultTargetsOf } from './faults.ts';
import type { LocalTestBed } from './test-bed.ts';

export const RETRY_WINDOW_MS = 180_000;
/** Prefix of all names of containers, by which `containers.js` removes them. */
const PROJECTS = 'tradewind-e2e-';
/** The root of the data folders. It is not /tmp, which may be in memory. */
const DATA_ROOT = '/var/tmp';

/** A running platform with customers and products, for tests to inject faults into. */
export interface ComposeTestBed extends LocalTestBed {
  platform: ComposePlatform;
  /** A token of an operator. */
  token(): Promise<string>;
  plan: Workload;
}

/**
 * Makes a data folder, and returns the options of a shop with a project and ports of its own.
 * @param name prefix for containers and data folder.
 */
export async function prepareCompose(name: string): Promise<ComposeOptions> {
  mkdirSync(DATA_ROOT, { recursive: true });
  return {
    system: shop,
    data: mkdtempSync(path.join(DATA_ROOT, `tradewind-e2e-${name}-`)),
    port: 0,
    project: `${PROJECTS}${process.pid}-${name}`,
    ports: await findFreeServerPorts(),
    logLevel: 'warn',
    say: () => undefined,
  };
}

/** Returns the variables that give a command these ports for the servers. */
export function toVariables(ports: ServerPorts): Record<string, string> {
  return Object.fromEntries(
    Object.entries(portVariables).map(([server, variable]) => [variable, String(ports[server as keyof ServerPorts])]),
  );
}

/**
 * Starts a platform on compose for a test.
 * @param name prefix for containers and data folder.
 * @param seed decides what clients do
 */
export async function openComposeTestBed(name: string, seed = 1): Promise<ComposeTestBed> {
  const options = await prepareCompose(name);
  const { data } = options;
  const platform = await startCompose({ ...options, atEnd: 'remove-all' });
  const plan = createLongWorkload(seed);
  const token = cacheToken(() => platform.token({ operator: 'e2e' }));
  const testBed: ComposeTestBed = {
    platform,
    targets: faultTargetsOf(platform),
    plan,
    token,
    acknowledged: [],
    failed: process.env.E2E_LOGS === '1',
    createLoad: (run, perSecond) =>
      createLocalLoad({ origin: () => platform.origin, token, plan, run, perSecond, persist: RETRY_WINDOW_MS }),
    checkLedger: () => platform.checkLedger(() => testBed.acknowledged),
    findOrders: (run) => findOrders(databasesOf(platform.folder), run),
    describePending: () => describePending(platform),
    async close() {
      await platform.stop();
      if (testBed.failed) process.stdout.write(`What the services said is in ${data}/logs\n`);
      else rmSync(data, { recursive: true });
    },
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

/**
 * Returns the database URLs of a running platform.
 * @param folder its data folder
 */
function databasesOf(folder: string): Announcement['databases'] {
  return (JSON.parse(readFileSync(path.join(folder, 'platform.json'), 'utf8')) as Announcement).databases;
}
