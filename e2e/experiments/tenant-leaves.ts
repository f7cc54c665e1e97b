import { setTimeout as sleep } from 'node:timers/promises';
import { describeFailures, type Client } from '../../test/bed/client.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import type { Project } from '../../test/bed/project.ts';
import { readChoice, readNumber } from '../../test/bed/settings.ts';
import { askNumber } from '../retention/live-bytes.ts';
import { backUp, dumpOf, type Launched } from '../tickets/backups.ts';
import { Buyers } from '../tickets/buyers.ts';

// Deletes one of three tenants of examples/tickets under load, and restores a backup from before: e2e/README.md.

const topology = readChoice('TOPOLOGY', 'serve', 'compose', 'embedded');
const perSecond = readNumber('LOAD', topology === 'compose' ? 1 : 4);
const [LEAVER, OTHERS] = ['leaver', ['north', 'south']];
/** Each id and each text of the leaver has this word. */
const MARK = 'zzyzx';
/** Matches the rows that are the record of the deletion. */
const RECORD = /^leaver\tdeleted\t|tenant-deleted[:.]|tradewind:tenant\/leaver/;
const DELETE = ['tenants', 'delete', LEAVER, '--confirm', LEAVER, '--abandon-sagas'];
const DELETING = "select count(*) from closed_tenants where state = 'deleting'";

let tickets: Project;
let token: string;

async function visit(client: Client, number: number): Promise<void> {
  const [id, startsAt] = [`${MARK}-${number}`, new Date(Date.now() + 86_420_000).toISOString()];
  const post = (path: string, body: object) => client.send(`${path}?tenant=${LEAVER}`, body, { key: id });
  await post('/customers', { customerId: id, name: `Ada ${id}`, email: `${id}@example.com` });
  await post('/shows', { showId: id, title: id, startsAt, price: 4_000 });
  await post('/orders', {
    orderId: id,
    customerId: id,
    seats: [{ showId: id, seat: 1 }],
    card: number % 4 ? 'visa' : 'expired',
  });
  await post('/subscriptions', { customerId: id, card: number % 4 ? 'visa' : 'expired' });
}

/** Takes from a line what the load still changes: a sum in a table, and a view's row, which the ledger compares. */
const toLasting = (line: string) =>
  line.replace(/"seats":\d+,"cents":\d+/, '').replace(/^(\{"kind":"view".*?),"row":.*/, '$1');

/** Exports tenants. @returns the lines of their events and rows */
async function exportAll(tenants: string[]): Promise<string[]> {
  const lines: string[] = [];
  for (const tenant of tenants) {
    const file = `${tenant}-${Date.now()}.ndjson`;
    await tickets.tradewind('tenants', 'export', tenant, '--output', file);
    lines.push(...tickets.read(file).split('\n').slice(1, -2));
  }
  return lines;
}

async function deleteWithKill(system: Launched): Promise<void> {
  const first = tickets.start(...DELETE);
  const hasBegun = async () => (await askNumber(system.databaseUrl('sales'), DELETING)) > 0;
  await first.waitUntil('the deletion has begun', hasBegun, 120_000);
  await sleep(2_000 + 2_000 * Math.random());
  first.child.kill('SIGKILL');
  console.log(`The first deletion ended with ${(await first.ended).code ?? 'SIGKILL'}.`);
  const began = performance.now();
  console.log(await tickets.tradewind(...DELETE));
  console.log(`The second took ${Math.round((performance.now() - began) / 1_000)} s.`);
}

async function judge(when: string, system: Launched, exported: string[], orders: string[]): Promise<void> {
  report(`${when}, the ledger`, await judgeLedger(tickets, orders, '240s'));
  const now = new Set((await exportAll(OTHERS)).map(toLasting));
  const lost = exported.filter((line) => !now.has(toLasting(line)));
  report(`${when}, the others' exports`, {
    holds: lost.length === 0,
    says: `${lost.length} of ${exported.length} lines are lost. ${lost[0] ?? ''}`,
  });
  const left = await findLeaver(system);
  report(`${when}, a dump`, {
    holds: left.length === 0,
    says: `${left.length} rows have the tenant. ${left.slice(0, 5).join('\n')}`,
  });
  const client = await system.connect({ token });
  const { status } = await client.send(`/orders?tenant=${LEAVER}`);
  const feed = JSON.stringify(await client.call('/log/customers?limit=500'));
  report(`${when}, its requests`, { holds: status === 410, says: `get ${status}` });
  report(`${when}, a listener`, {
    holds: !feed.includes(MARK) && feed.includes('tenant-deleted'),
    says: `reads ${feed.split(MARK).length - 1} of its values`,
  });
}

async function findLeaver(system: Launched): Promise<string[]> {
  const rows = (await dumpOf(system)).split('\n');
  return rows.filter((row) => row.includes(MARK) || (row.includes(LEAVER) && !RECORD.test(row)));
}

await experiment(async (bed) => {
  tickets = await installProject(bed, { example: 'tickets' });
  const system = await launch(tickets, topology, { processes: topology === 'serve' ? 2 : 1 });
  token = await tickets.tradewind('token', '--role', 'operator');
  const [ofOthers, ofLeaver] = [await system.connect({ token }), await system.connect({ token })];
  const buyers = new Buyers(ofOthers);
  // The leaver's load comes from an operator of the platform, so it goes on writing after the suspension.
  const stops = [buyers.start(perSecond), startLoad({ perSecond: perSecond / 2 }, (number) => visit(ofLeaver, number))];
  await sleep(20_000);
  const [exported, backedUp] = [await exportAll(OTHERS), [...buyers.orders]];
  const restore = await backUp(system);
  await tickets.tradewind('tenants', 'suspend', LEAVER);
  const own = await exportAll([LEAVER]);
  const strays = [
    ...own.filter((line) => /north|south|\$sealed/.test(line)),
    ...exported.filter((line) => line.includes(MARK)),
  ];
  report("the leaver's export", {
    holds: strays.length === 0 && own.length > 0,
    says: `${own.length} lines, ${strays.length} sealed or of another tenant`,
  });
  const { length: before } = await findLeaver(system);
  report('before, a dump', { holds: before > 0, says: `${before} rows have the tenant` });

  await deleteWithKill(system);
  await sleep(5_000);
  await Promise.all(stops.map((stop) => stop()));
  const failed = [...ofOthers.failures, ...ofOthers.retried];
  report('the others', {
    holds: failed.length === 0,
    says: `${ofOthers.requests} requests; failed or sent again: ${describeFailures(failed)}`,
  });
  report('their orders', await buyers.judge());
  for (const name of ['orders', 'desk']) await tickets.tradewind('projections', 'rebuild', name);
  await judge('after the deletion and rebuilds', system, exported, buyers.orders);

  await restore();
  console.log(`A restore has brought back ${(await findLeaver(system)).length} rows.`);
  console.log(await tickets.judge('recover'));
  await judge('after a restore and recover', system, exported, topology === 'compose' ? buyers.orders : backedUp);
});
