import { randomUUID } from 'node:crypto';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { embeddedDatabasesOf } from '@tradewind/running-system/databases.ts';
import type { RunningServices } from '@tradewind/running-system/platform.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { startServices } from '@tradewind/start/services.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { formatCheckResult } from '@tradewind/ledger/format.ts';
import { waitUntilSettled } from '@tradewind/ledger/wait.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { Orders } from '../harness/orders.ts';
import { openAddress } from './address.ts';
import { failOverToLaggingStandby } from './lagging.ts';
import {
  configure,
  kill,
  makeSynchronous,
  query,
  signalAll,
  startServer,
  startStandby,
  type Server,
} from './servers.ts';

// Replaces the primary of a running shop by its standby, under load: `make e2e-failover`.

const { ONLY: only = '', LOAD: load = '' } = process.env;
const PER_SECOND = Number(load) || 10;
const CUSTOMERS = 10;
const ACCEPTED_WITHIN_MS = 5_000;
/** The time that a failover manager takes to notice the fault. */
const PROMOTED_AFTER_MS = 4_000;
/** Time after which even a process that only reads, such as the ledger, has moved to the new primary. */
const READERS_FOLLOW_MS = 18_000;

/** The faults that hit the primary, by name. */
const FAULTS: Record<string, (primary: Server) => unknown> = {
  killed: (primary) => signalAll(primary, 'SIGKILL'),
  silent: (primary) => signalAll(primary, 'SIGSTOP'),
  'read-only': (primary) => configure(primary, 'default_transaction_read_only', 'on'),
  // The old primary still takes writes after the promotion, but its commits wait for a standby for ever.
  unfenced: () => undefined,
};

interface Pair {
  primary: Server;
  sparePort: number;
  /** The other server: the standby, and after its promotion the former primary. */
  other?: Server;
}

/** Runs the shop, each service a process, and fails its database over once for each fault. @returns whether all went well */
async function runShop(reach: string, faults: string[]): Promise<boolean> {
  const folder = mkdtempSync('/var/tmp/tradewind-failover-');
  chmodSync(folder, 0o755);
  const [port = 0, sparePort = 0] = await findFreePorts(2);
  const pair: Pair = { primary: await startServer(path.join(folder, `postgres-${port}`), port), sparePort };
  const ports = reach === 'list' ? [port, sparePort] : [await openAddress(() => pair.primary.port)];
  const hosts = ports.map((each) => `127.0.0.1:${each}`).join(',');
  const names = embeddedDatabasesOf(shop);
  await pair.primary.createDatabases(names);
  const databases = Object.fromEntries(names.map((name) => [name, `postgres://tradewind@${hosts}/${name}`]));
  const restarts: string[] = [];
  const say = (line: string) => void restarts.push(line);
  const platform = await startServices({ system: shop, folder, databases, port: 0, replicas: {}, env: {}, say });
  let wentWell = true;
  try {
    const orders = new Orders(platform.origin, await platform.token({ operator: 'failover' }));
    await stockShop(orders);
    for (const fault of faults) {
      process.stdout.write(`${reach}-${fault}: `);
      wentWell = report(await failOver(pair, fault, orders), await checkLedger(platform, orders)) && wentWell;
      kill(pair.other);
    }
    for (const line of restarts) console.log(line);
    return wentWell && restarts.length === 0;
  } catch (error) {
    wentWell = false;
    throw error;
  } finally {
    kill(pair.other);
    await platform.stop();
    kill(pair.primary);
    if (wentWell) rmSync(folder, { recursive: true, maxRetries: 5 });
    else console.log(`The logs are in ${folder}.`);
  }
}

async function stockShop(orders: Orders): Promise<void> {
  await orders.addProduct('lantern', 1_000_000);
  for (let n = 0; n < CUSTOMERS; n += 1) await orders.addCustomer(`c-${n}`);
}

interface Outcome {
  orders: number;
  /** The times from the promotion until the first order was accepted, and until the last failed attempt was sent. */
  firstAcceptedMs: number;
  lastFailedMs: number;
}

async function failOver(pair: Pair, fault: string, orders: Orders): Promise<Outcome> {
  const { primary: former, sparePort } = pair;
  const standby = await startStandby(former, path.join(former.folder, `../postgres-${sparePort}`), sparePort);
  pair.other = standby;
  await makeSynchronous(former);
  const before = orders.accepted.size;
  const endLoad = orders.start(PER_SECOND, (n) => ({
    orderId: randomUUID(),
    customerId: `c-${n % CUSTOMERS}`,
    productId: 'lantern',
    paymentMethod: 'card-ok',
  }));
  await sleep(3_000);
  await FAULTS[fault]?.(former);
  await sleep(PROMOTED_AFTER_MS);
  await query(standby, 'select pg_promote()');
  const promotedAt = performance.now();
  Object.assign(pair, { primary: standby, other: former, sparePort: former.port });
  await sleep(ACCEPTED_WITHIN_MS + 2_000);
  await Promise.all([endLoad(), sleep(promotedAt + READERS_FOLLOW_MS - performance.now())]);
  const accepted = [...orders.accepted.values()].filter(({ sentAt }) => sentAt >= promotedAt);
  return {
    orders: orders.accepted.size - before,
    firstAcceptedMs: Math.min(...accepted.map(({ at }) => at)) - promotedAt,
    lastFailedMs: Math.max(promotedAt, ...orders.failed) - promotedAt,
  };
}

function checkLedger(platform: RunningServices, { accepted }: Orders): Promise<CheckResult> {
  return waitUntilSettled(() => platform.checkLedger(() => accepted.keys()), { clock, waitMs: 20_000 });
}

/** Prints the outcome. @returns whether the ledger holds, and orders were accepted again within `ACCEPTED_WITHIN_MS` */
function report({ orders, firstAcceptedMs, lastFailedMs }: Outcome, verdict: CheckResult): boolean {
  const seconds = (ms: number) => `${(ms / 1_000).toFixed(1)} s`;
  const holds = verdict.holds && verdict.inFlight === 0;
  console.log(
    `${orders} orders; after the promotion, the first was accepted at ${seconds(firstAcceptedMs)}, ` +
      `and none failed that was sent after ${seconds(lastFailedMs)}; the ledger ${holds ? 'holds' : 'does not hold'}`,
  );
  if (!holds) console.log(formatCheckResult(verdict));
  return holds && Math.max(firstAcceptedMs, lastFailedMs) <= ACCEPTED_WITHIN_MS;
}

const runs = ['list', 'address']
  .map((reach) => ({ reach, faults: Object.keys(FAULTS).filter((fault) => `${reach}-${fault}`.includes(only)) }))
  .filter(({ faults }) => faults.length > 0);
const lagging = 'lagging'.includes(only);
let exitCode = runs.length > 0 || lagging ? 0 : 2;
if (exitCode === 2) console.error(`ONLY must be list, address, lagging, or one of ${Object.keys(FAULTS).join(', ')}`);
for (const { reach, faults } of runs) if (!(await runShop(reach, faults))) exitCode = 1;
if (lagging && !(await failOverToLaggingStandby(PER_SECOND))) exitCode = 1;
process.exit(exitCode);
