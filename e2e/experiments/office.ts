import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'csv-parse/sync';
import type { Client } from '../../test/bed/client.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import type { Project } from '../../test/bed/project.ts';
import type { RunningSystem } from '../../test/bed/running-system.ts';
import { readNumber, readChoice } from '../../test/bed/settings.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { Buyers } from '../tickets/buyers.ts';
import { foldOfficeRows } from '../tickets/office-rows.ts';

// Rebuilds and kills the back office of examples/tickets under load, and erases a customer: e2e/README.md.

const topology = readChoice('TOPOLOGY', 'serve', 'compose');
/** Compose has twelve processes and two brokers, which leave little of a small machine for the load. */
const perSecond = readNumber('LOAD', topology === 'compose' ? 2 : 10);
/** At ten orders a second, each venue's export is then long enough to be streamed. */
const ORDERS = 110 * perSecond;
const LONGEST_LOAD_MS = 240_000;
const [VENUES, CUSTOMERS] = [['north', 'south'], 100];
const REBUILD = '/views/office.desk/rebuild';

interface Rebuild {
  state: string;
  records: number;
  total: number;
  startedAt: string;
  endedAt: string;
}

let tickets: Project;
let client: Client;
const names = new Map<string, string>();

async function nameAll(verb: 'sign up' | 'rename'): Promise<void> {
  for (const venue of VENUES)
    for (let n = 0; n < CUSTOMERS; n += 1) {
      const [customerId, name] = [`customer-${n}`, `${verb === 'rename' ? 'Zoë' : 'Ada'} ${n} of ${venue}`];
      const [route, body] =
        verb === 'rename'
          ? [`/customers/${customerId}/name`, { name }]
          : ['/customers', { customerId, name, email: `mail${n}@${venue}.example` }];
      assert.equal((await client.send(`${route}?tenant=${venue}`, body, { key: customerId })).status, 200);
      names.set(`${venue}/${customerId}`, name);
    }
}

const readRebuild = () => client.call<Rebuild>(REBUILD);

/** Waits for as long as a rebuild gets on. On a slow machine, the load has made the log longer by the time it begins. */
async function followRebuild(): Promise<void> {
  for (let seen = await readRebuild(); seen.state !== 'done';) {
    const { records, total } = seen;
    const hasGoneOn = async () => (seen = await readRebuild()).state === 'done' || seen.records > records;
    await waitUntil(`the rebuild goes on from ${records} of ${total} records`, hasGoneOn, { everyMs: 500 });
  }
}

async function killDuringRebuild(system: RunningSystem, replica: number): Promise<void> {
  await client.call(`${REBUILD}?from=scratch`, null);
  let seen = await readRebuild();
  while (seen.records === 0) seen = await readRebuild();
  assert.equal(seen.state, 'running');
  await system.kill('office', replica);
  await followRebuild();
  console.log(`Killed process ${replica + 1} when a rebuild was at ${seen.records} of ${seen.total} records.`);
}

async function expectRowsOfFold({ orders }: Buyers, when: string): Promise<void> {
  report('ledger', await judgeLedger(tickets, orders, '240s'));
  for (const venue of VENUES) {
    const organiser = ['--tenant', venue, '--customer', 'olga', '--roles', 'organiser'];
    await tickets.tradewind(
      'call',
      'GET',
      '/office/orders?format=csv&sort=name',
      '--output',
      'orders.csv',
      ...organiser,
    );
    const rows = parse(tickets.read('orders.csv'), { bom: true, from: 2 }).map((row) => row.slice(0, -1).join());
    assert.deepEqual(rows.sort(), await foldOfficeRows(client, venue, (id) => names.get(`${venue}/${id}`) ?? ''));
    console.log(`✓ ${when}, the ${rows.length} rows of ${venue} are those of a fold from the start.`);
  }
}

async function erase(dumpAll: () => Promise<string>): Promise<void> {
  const texts = ['Ada 7 of north', 'Zoë 7 of north', 'mail7@north', 'Zoë 7 of south'];
  const inDump = () => dumpAll().then((dump) => texts.filter((text) => dump.includes(text)));
  assert.deepEqual(await inDump(), texts.slice(1));
  // The customer's orders are open until their reminders are due.
  await tickets.tradewind(
    'personal-data',
    'erase',
    'customer-7',
    '--confirm',
    'customer-7',
    '--tenant',
    'north',
    '--accept-open-sagas',
  );
  names.delete('north/customer-7');
  assert.deepEqual(await inDump(), texts.slice(3));
  console.log(
    "✓ After an erasure, a dump has neither name nor address, and still has the other venue's customer of that id.",
  );
}

await experiment(async (bed) => {
  tickets = await installProject(bed, { example: 'tickets' });
  const system = await launch(tickets, topology, { processes: 2 });
  client = await system.connect();
  // The buyers get connections of their own, or the sign-ups would queue behind them.
  const buyers = new Buyers(await system.connect());
  const stopLoad = buyers.start(perSecond);
  // On a slow machine, an endless load would make each rebuild longer than the one before.
  setTimeout(() => void stopLoad().catch(() => undefined), LONGEST_LOAD_MS).unref();
  await nameAll('sign up');
  while (buyers.orders.length < ORDERS / 2) await sleep(100);
  await Promise.all([nameAll('rename'), killDuringRebuild(system, 0).then(() => killDuringRebuild(system, 1))]);
  await system.kill('office', 0);
  while (buyers.orders.length < ORDERS) await sleep(100);
  await stopLoad();
  report(topology, await buyers.judge());
  await expectRowsOfFold(buyers, `After ${buyers.orders.length} orders`);
  await erase(() => system.dump());
  await tickets.tradewind('projections', 'rebuild', 'desk');
  const { total, startedAt, endedAt } = await readRebuild();
  await expectRowsOfFold(
    buyers,
    `After a rebuild of ${total} records in ${Date.parse(endedAt) - Date.parse(startedAt)} ms`,
  );
});
