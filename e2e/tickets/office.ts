import assert from 'node:assert/strict';
import { chmodSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RetryingClient } from '@tradewind/client/client.ts';
import { defaultPorts } from '@tradewind/compose/servers/docker.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { parse } from 'csv-parse/sync';
import { waitUntil } from '../../test/wait-until.ts';
import { prepareCompose, RETRY_WINDOW_MS, toVariables } from '../harness/compose-test-bed.ts';
import { packTradewind, UsersProject } from '../harness/users-project.ts';
import { Buyers } from './buyers.ts';
import { foldOfficeRows } from './office-rows.ts';
import { rollOnCompose, rollOnServe } from './rolling.ts';

// Rebuilds and kills the back office of examples/tickets under load, and erases a customer: e2e/README.md.

const topology = process.env.TOPOLOGY || 'serve';
/** Compose has twelve processes and two brokers, which leave little of a small machine for the load. */
const perSecond = Number(process.env.LOAD) || (topology === 'compose' ? 2 : 10);
/** At ten orders a second, each venue's export is then long enough to be streamed. */
const ORDERS = 110 * perSecond;
const [VENUES, CUSTOMERS] = [['north', 'south'], 100];
const REBUILD = '/views/office.desk/rebuild';

const { data: folder, project: containers = '', ports = defaultPorts } = await prepareCompose('office');
chmodSync(folder, 0o755);
const tickets = path.join(folder, 'tickets');
const [port = 0, databasePort = 0] = await findFreePorts(2);
const env = {
  ...toVariables(ports),
  PROJECT: containers,
  DATA: path.join(tickets, '.tradewind'),
  PORT: String(port),
  REPLICAS: '2',
  TOPOLOGY: topology,
};
const files = new UsersProject(tickets);
console.log(`Installing the tarball in ${folder}`);
await files.install(await packTradewind(folder));
files.copyExample('tickets');
const running = await (topology === 'compose'
  ? rollOnCompose(new UsersProject(tickets, env), { name: containers }, port)
  : rollOnServe(tickets, { folder, databasePort }));
const token = await running.project.tradewind('token', '--role', 'operator', '--ttl', '24h');
const client = new RetryingClient({ origin: running.origin, token: async () => token, retryWindowMs: RETRY_WINDOW_MS });
const buyers = new Buyers(running.origin, token);
const names = new Map<string, string>();

async function nameAll(verb: 'sign up' | 'rename'): Promise<void> {
  for (const venue of VENUES)
    for (let n = 0; n < CUSTOMERS; n += 1) {
      const [customerId, name] = [`customer-${n}`, `${verb === 'rename' ? 'Zoë' : 'Ada'} ${n} of ${venue}`];
      const [route, body] =
        verb === 'rename'
          ? [`/customers/${customerId}/name`, { name }]
          : ['/customers', { customerId, name, email: `mail${n}@${venue}.example` }];
      assert.equal(
        (await client.send({ method: 'POST', path: `${route}?tenant=${venue}`, key: customerId, body })).status,
        200,
      );
      names.set(`${venue}/${customerId}`, name);
    }
}

const readRebuild = async () =>
  (await client.send({ method: 'GET', path: REBUILD })).body as {
    state: string;
    records: number;
    total: number;
    startedAt: string;
    endedAt: string;
  };

async function killDuringRebuild(replica: number): Promise<void> {
  await client.send({ method: 'POST', path: `${REBUILD}?from=scratch` });
  let seen = await readRebuild();
  while (seen.records === 0) seen = await readRebuild();
  assert.equal(seen.state, 'running');
  await running.kill('office', replica);
  await waitUntil('the rebuild has ended', async () => (await readRebuild()).state === 'done');
  console.log(`Killed process ${replica + 1} when a rebuild was at ${seen.records} of ${seen.total} records.`);
}

async function expectRowsOfFold(when: string): Promise<void> {
  files.write('accepted.txt', buyers.orders.join('\n'));
  await running.project.tradewind('ledger', 'check', '--wait', '240s', '--acknowledged', 'accepted.txt');
  for (const venue of VENUES) {
    const organiser = ['--tenant', venue, '--customer', 'olga', '--roles', 'organiser'];
    await running.project.tradewind(
      'call',
      'GET',
      '/office/orders?format=csv&sort=name',
      '--output',
      'orders.csv',
      ...organiser,
    );
    const rows = parse(files.read('orders.csv'), { bom: true, from: 2 }).map((row) => row.slice(0, -1).join());
    assert.deepEqual(rows.sort(), await foldOfficeRows(client, venue, (id) => names.get(`${venue}/${id}`) ?? ''));
    console.log(
      `✓ ${when}, the ${rows.length} rows of ${venue} are those of a fold from the start, and the ledger holds.`,
    );
  }
}

async function erase(): Promise<void> {
  const texts = ['Ada 7 of north', 'Zoë 7 of north', 'mail7@north', 'Zoë 7 of south'];
  const inDump = () => running.dump().then((dump) => texts.filter((text) => dump.includes(text)));
  assert.deepEqual(await inDump(), texts.slice(1));
  await running.project.tradewind(
    'personal-data',
    'erase',
    'customer-7',
    '--confirm',
    'customer-7',
    '--tenant',
    'north',
  );
  names.delete('north/customer-7');
  assert.deepEqual(await inDump(), texts.slice(3));
  console.log(
    "✓ After an erasure, a dump has neither name nor address, and still has the other venue's customer of that id.",
  );
}

try {
  const stopLoad = buyers.start(perSecond);
  await nameAll('sign up');
  while (buyers.orders.length < ORDERS / 2) await sleep(100);
  await Promise.all([nameAll('rename'), killDuringRebuild(0).then(() => killDuringRebuild(1))]);
  await running.kill('office', 0);
  while (buyers.orders.length < ORDERS) await sleep(100);
  await stopLoad();
  const { holds, says } = await buyers.judge();
  assert.ok(holds, says);
  await expectRowsOfFold(`After ${buyers.orders.length} orders`);
  await erase();
  await running.project.tradewind('projections', 'rebuild', 'desk');
  const { total, startedAt, endedAt } = await readRebuild();
  await expectRowsOfFold(`After a rebuild of ${total} records in ${Date.parse(endedAt) - Date.parse(startedAt)} ms`);
} finally {
  files.write('serve.log', running.logged?.() ?? '');
  await Promise.all([client.close(), buyers.close()]);
  await running.stop();
}
if (!process.env.E2E_KEEP) rmSync(folder, { recursive: true });
