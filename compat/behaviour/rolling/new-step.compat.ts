import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { embeddedDatabasesOf } from '@tradewind/running-system/databases.ts';
import { tokenIdentity } from '@tradewind/running-system/token-identity.ts';
import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { cacheToken } from '@tradewind/client/cache-token.ts';
import { RetryingClient } from '@tradewind/client/client.ts';
import { ServiceProcess } from '@tradewind/compose/fleet/service-process.ts';
import { startPostgres, type PostgresServer } from '@tradewind/start/postgres/server.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { readWholeNumber } from '@tradewind/host/read-whole-number.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { formatCheckResult } from '@tradewind/ledger/format.ts';
import { registerWorkload } from '@tradewind/shop/demo/register.ts';
import { acknowledgedOrders, createLocalLoad, type LoadRun } from '@tradewind/shop/load/load-run.ts';
import { createLongWorkload } from '@tradewind/shop/load/long-workload.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { serviceNames } from '../../../test/shop-processes.ts';
import { waitUntil } from '../../../test/wait-until.ts';
import { Tree } from '../../surface/tree/tree.ts';
import { say } from '../harness/progress.ts';
import { createDataFolder } from '../harness/scratch.ts';
import { sql } from '../harness/sql.ts';
import { today } from '../harness/version.ts';
import { addFraudCheck } from './fraud-check.ts';
import { MixedFleet } from './mixed-fleet.ts';

const RUN = 'new-step';
const PATIENCE_MS = 180_000;
const ORDERS_A_PHASE = 60;

const perSecond = readWholeNumber(process.env, 'LOAD', { fallback: 20, low: 1, high: 10_000 });
const tree = new Tree(today.root);
const withStep = { name: 'with-fraud-check', root: tree.root };
const databases = [...embeddedDatabasesOf(shop), 'fraud'];
const databaseUrl = (name: string) => postgres.url(name);
let postgres: PostgresServer;
let fleet: MixedFleet;
let fraud: ServiceProcess;
let client: RetryingClient;
let load: LoadRun;

beforeAll(async () => {
  addFraudCheck(tree);
  const folder = createDataFolder(RUN);
  postgres = await startPostgres({ folder: path.join(folder, 'postgres'), say });
  await postgres.createDatabases(databases);
  const issuer = await openLocalIssuer({ folder, ...tokenIdentity, clock });
  const settings = { STEP_TIMEOUT_MS: '30000' };
  fleet = await MixedFleet.create({ versions: [today, withStep], folder, databaseUrl, jwks: issuer.jwks, settings });
  fraud = await createFraudProcess(folder);
  await Promise.all(serviceNames.map((service) => fleet.start(service, today)));
  const access = { origin: () => fleet.nextOrigin(), token: cacheToken(() => issuer.issue({ operator: RUN })) };
  client = new RetryingClient({ ...access, retryWindowMs: PATIENCE_MS });
  const plan = createLongWorkload(1);
  await registerWorkload(client, plan, RUN, () => undefined);
  load = createLocalLoad({ ...access, plan, run: RUN, perSecond, readsPerSecond: 5, persist: PATIENCE_MS });
});

afterAll(async () => {
  await Promise.all([fleet.stopAll(), fraud.stop()]);
  await Promise.all([postgres.stop(), client.close(), tree.remove()]);
});

test('a step is added to the order saga under load, with old sagas in flight, and taken out again', async () => {
  await load.start();
  try {
    await settleSome();
    fraud.start();
    await fraud.waitUntilReady(PATIENCE_MS);
    await fleet.start('orders', withStep);
    await settleSome();
    expect(await countChecks()).toBe(0);

    // Without payments, the old sagas stay in flight, just past the place of the new step.
    await fleet.stop('payments', today);
    await fleet.stop('orders', today);
    await waitUntil('checks for fraud', async () => (await countChecks()) >= 20, { withinMs: PATIENCE_MS });
    const old = await count('orders', `timers where data->>'needs' not like '%check-fraud%'`);
    say(`The new step is in use, and ${old} sagas without it are in flight`);
    expect(old).toBeGreaterThan(0);
    await fleet.start('payments', today);
    await settleSome();

    await fleet.start('orders', today);
    await fleet.stop('orders', withStep);
    const checks = await countChecks();
    await settleSome();
    expect(await countChecks()).toBe(checks);
  } finally {
    await load.stop();
  }
  const verdict = await checkLedger();
  const suspected = await count('fraud', `events where envelope->>'type' like '%.suspected.%'`);
  const told = await count('orders', `events where envelope->'data'->>'detail' like 'check-fraud-rejected%'`);
  say(`${await countChecks()} orders were checked; ${suspected} were suspected, and ${told} cancelled for it`);
  say(formatCheckResult(verdict));
  expect(told).toBeGreaterThan(0);
  expect(await count('orders', `events where envelope->'data'->>'reason' = 'step-timed-out'`)).toBe(0);
  expect([load.anomalies, fleet.deaths]).toEqual([[], 0]);
  expect(verdict).toMatchObject({ holds: true, inFlight: 0, parkedRecords: [] });
}, 1_800_000);

const countChecks = () => count('fraud', 'events');

async function count(database: string, rows: string): Promise<number> {
  return (await sql<{ count: number }>(databaseUrl(database), `select count(*)::int from ${rows}`))[0]?.count ?? 0;
}

async function settleSome(): Promise<void> {
  const goal = load.settled + ORDERS_A_PHASE;
  await waitUntil('orders that settle', () => load.settled >= goal, { withinMs: PATIENCE_MS });
}

async function createFraudProcess(folder: string): Promise<ServiceProcess> {
  const [port, adminPort] = await findFreePorts(2);
  const brokers = databaseUrl('brokers');
  return new ServiceProcess({
    service: 'fraud',
    name: 'fraud',
    program: [tree.path('platform/compose/fleet/main.ts'), 'fraud', 'service', tree.path('services/fraud/service.ts')],
    url: `http://127.0.0.1:${port}`,
    admin: `http://127.0.0.1:${adminPort}`,
    log: path.join(folder, 'fraud-process.log'),
    env: {
      ...{ PORT: String(port), ADMIN_PORT: String(adminPort), LOG_LEVEL: 'warn', DATABASE_URL: databaseUrl('fraud') },
      ...{ LOG: 'postgres', LOG_DATABASE_URL: brokers, TASKS: 'postgres', TASKS_DATABASE_URL: brokers },
    },
    say,
  });
}

/** Checks the ledger with the copy's own code, which knows the new service. */
async function checkLedger(): Promise<CheckResult> {
  const reach = {
    topology: 'embedded',
    databases: Object.fromEntries(databases.map((name) => [name, databaseUrl(name)])),
  };
  const ids = path.join(tree.scratch, 'acknowledged.json');
  writeFileSync(ids, JSON.stringify([...acknowledgedOrders(load)]));
  const program = `
    import { readFileSync } from 'node:fs';
    import { openLedger } from '@tradewind/running-system/ledger.ts';
    import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
    import { waitUntilSettled } from '@tradewind/ledger/wait.ts';
    import { shop } from '@tradewind/shop/loaded.ts';
    const ledger = await openLedger(shop, JSON.parse(process.argv[1]));
    const check = () => ledger.check(() => JSON.parse(readFileSync(process.argv[2], 'utf8')));
    console.log(JSON.stringify(await waitUntilSettled(check, { clock, waitMs: ${PATIENCE_MS} })));
    await ledger.close();`;
  return JSON.parse(
    await tree.run(tree.node, ['--input-type=module', '--eval', program, JSON.stringify(reach), ids]),
  ) as CheckResult;
}
