import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { ServiceProcess } from '@tradewind/run/compose/fleet/service-process.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { embeddedDatabasesOf } from '@tradewind/run/running-system/databases.ts';
import { localKeysUrl } from '@tradewind/run/running-system/personal-keys.ts';
import { acknowledgedOrders } from '@tradewind/shop/load/load-run.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { say } from '../compat/harness/progress.ts';
import { Bed } from '../test/bed/bed.ts';
import { startDatabaseServer } from '../test/bed/postgres.ts';
import { today } from '../test/bed/versions.ts';
import { sql } from '../test/harness/database.ts';
import { waitUntil } from '../test/harness/wait-until.ts';
import { PATIENCE_MS, prepareShop } from './harness/shop-under-load.ts';
import { addFraudCheck } from './new-step/fraud-check.ts';
import { Tree } from './new-step/tree.ts';

const RUN = 'new-step';
const ORDERS_A_PHASE = 60;

const bed = new Bed(RUN);
const tree = new Tree(bed, today.root);
addFraudCheck(tree);
const withStep = { name: 'with-fraud-check', root: tree.folder };
const databases = [...embeddedDatabasesOf(shop), 'fraud'];
const settings = { STEP_TIMEOUT_MS: '30000' };
const postgres = await startDatabaseServer(bed);
await postgres.createDatabases(databases);
const databaseUrl = (name: string) => postgres.url(name);
const servers = { type: 'postgres' as const, url: databaseUrl };
const { fleet, load } = await prepareShop(bed, { run: RUN, versions: [today, withStep], servers, settings });
const fraud = await createFraudProcess(bed.folder);
afterAll(() => fraud.stop().then(() => bed.close()));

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
    program: [
      tree.path('platform/run/compose/fleet/main.ts'),
      'fraud',
      'service',
      tree.path('services/fraud/service.ts'),
    ],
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
    personalKeys: localKeysUrl(bed.folder, {}),
  };
  const ids = path.join(bed.folder, 'acknowledged.json');
  writeFileSync(ids, JSON.stringify([...acknowledgedOrders(load)]));
  const program = `
    import { readFileSync } from 'node:fs';
    import { openLedger } from '@tradewind/run/running-system/ledger.ts';
    import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
    import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
    import { shop } from '@tradewind/shop/loaded.ts';
    const ledger = await openLedger(shop, JSON.parse(process.argv[1]));
    const check = () => ledger.check(() => JSON.parse(readFileSync(process.argv[2], 'utf8')));
    console.log(JSON.stringify(await waitUntilSettled(check, { clock, waitMs: ${PATIENCE_MS} })));
    await ledger.close();`;
  return JSON.parse(
    await tree.run(tree.node, '--input-type=module', '--eval', program, JSON.stringify(reach), ids),
  ) as CheckResult;
}
