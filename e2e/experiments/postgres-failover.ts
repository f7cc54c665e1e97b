import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { embeddedDatabasesOf } from '@tradewind/run/running-system/databases.ts';
import { startServices } from '@tradewind/run/start/services.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
import { withBed, type Bed } from '../../test/bed/bed.ts';
import { report, toVerdict, type Verdict } from '../../test/bed/experiment.ts';
import { readNumber, refuse } from '../../test/bed/settings.ts';
import { startTcpProxy } from '../../test/brokers/tcp-proxy.ts';
import { configure } from '../../test/harness/database.ts';
import { Orders } from '../harness/orders.ts';
import { failOverToLaggingStandby } from '../postgres-failover/lagging.ts';
import {
  kill,
  makeSynchronous,
  query,
  signalAll,
  startServer,
  startStandby,
  type Server,
} from '../postgres-failover/servers.ts';

// Replaces the primary of a running shop by its standby, under load: `make e2e ONLY=postgres-failover`.

const { ONLY: only = '' } = process.env;
const PER_SECOND = readNumber('LOAD', 10);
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
  'read-only': (primary) => configure(primary.url('postgres'), 'default_transaction_read_only', 'on'),
  // The old primary still takes writes after the promotion, but its commits wait for a standby for ever.
  unfenced: () => undefined,
};

interface Pair {
  primary: Server;
  sparePort: number;
  /** The other server: the standby, and after its promotion the former primary. */
  other?: Server;
}

/** Runs the shop, each service a process, and fails its database over once for each fault. */
async function runShop(bed: Bed, reach: string, faults: string[]): Promise<void> {
  const { folder } = bed;
  const [port = 0, sparePort = 0] = await findFreePorts(2);
  const pair: Pair = { primary: await startServer(path.join(folder, `postgres-${port}`), port), sparePort };
  bed.defer(() => kill(pair.primary));
  // Like a Kubernetes Service, the address sends only new connections to a new primary.
  const address = await startTcpProxy(() => ({ host: '127.0.0.1', port: pair.primary.port }));
  bed.defer(address.close);
  const ports = reach === 'list' ? [port, sparePort] : [address.port];
  const hosts = ports.map((each) => `127.0.0.1:${each}`).join(',');
  const names = embeddedDatabasesOf(shop);
  await pair.primary.createDatabases(names);
  const databases = Object.fromEntries(names.map((name) => [name, `postgres://tradewind@${hosts}/${name}`]));
  const restarts: string[] = [];
  const say = (line: string) => void restarts.push(line);
  const platform = await startServices({ system: shop, folder, databases, port: 0, replicas: {}, env: {}, say });
  bed.defer(() => platform.stop());
  bed.defer(() => kill(pair.other));
  const orders = new Orders(platform.origin, await platform.token({ operator: 'failover' }));
  await stockShop(orders);
  for (const fault of faults) {
    report(`${reach}-${fault}`, await failOver(pair, fault, orders));
    const check = () => platform.checkLedger(() => orders.accepted.keys());
    report('ledger', toVerdict(await waitUntilSettled(check, { clock, waitMs: 20_000 })));
    kill(pair.other);
  }
  report('restarts of processes', { holds: restarts.length === 0, says: restarts.join('\n') || 'none' });
}

async function stockShop(orders: Orders): Promise<void> {
  await orders.addProduct('lantern', 1_000_000);
  for (let n = 0; n < CUSTOMERS; n += 1) await orders.addCustomer(`c-${n}`);
}

/** Fails over under load. Orders must be accepted again within `ACCEPTED_WITHIN_MS` of the promotion. */
async function failOver(pair: Pair, fault: string, orders: Orders): Promise<Verdict> {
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
  const firstAcceptedMs = Math.min(...accepted.map(({ at }) => at)) - promotedAt;
  const lastFailedMs = Math.max(promotedAt, ...orders.client.retried.map(({ sentAt }) => sentAt)) - promotedAt;
  const seconds = (ms: number) => `${(ms / 1_000).toFixed(1)} s`;
  return {
    holds: Math.max(firstAcceptedMs, lastFailedMs) <= ACCEPTED_WITHIN_MS,
    says:
      `${orders.accepted.size - before} orders; after the promotion, the first was accepted at ${seconds(firstAcceptedMs)}, ` +
      `and none failed that was sent after ${seconds(lastFailedMs)}`,
  };
}

const runs = ['list', 'address']
  .map((reach) => ({ reach, faults: Object.keys(FAULTS).filter((fault) => `${reach}-${fault}`.includes(only)) }))
  .filter(({ faults }) => faults.length > 0);
const lagging = 'lagging'.includes(only);
if (runs.length === 0 && !lagging)
  refuse(`ONLY must be list, address, lagging, or one of ${Object.keys(FAULTS).join(', ')}`);
for (const { reach, faults } of runs) await withBed(reach, (bed) => runShop(bed, reach, faults));
if (lagging) await withBed('lagging', (bed) => failOverToLaggingStandby(bed, PER_SECOND));
process.exit();
