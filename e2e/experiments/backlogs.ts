import { randomBytes } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import { composeDown } from '@tradewind/run/compose/servers/docker.ts';
import type { QueueDepth } from '@tradewind/tasks/port.ts';
import type { Client } from '../../test/bed/client.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import type { Project } from '../../test/bed/project.ts';
import { reserveCompose, type ComposeSystem } from '../../test/bed/topologies/compose.ts';
import { sql } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

// Commands wait on RabbitMQ and a database for each service, and go there by a move: docs/reference/workers.md.

const PRICES = 'catalog.on-price-set';
const SLOWLY = { withinMs: 300_000, everyMs: 500 };
const SIZES = `select pg_current_wal_lsn() - '0/0' as wal, pg_database_size(current_database()) as tables`;

interface Scene {
  project: Project;
  system: ComposeSystem;
  client: Client;
}

const idsOf = (length: number, prefix: string) => Array.from({ length }, (_, at) => `${prefix}-${at}`);
const callsOf = (project: Project, name: string) =>
  existsSync(project.path(`${name}.calls`)) ? project.read(`${name}.calls`).trim().split('\n') : [];
const untilCalled = (project: Project, name: string, count: number) =>
  waitUntil(`${count} ${name}`, () => callsOf(project, name).length >= count, SLOWLY);
const addJobs = (client: Client, path: string, ids: string[], more = () => ({})) =>
  forEachConcurrently(ids, 16, (jobId) => client.call<void>(path, { jobId, ...more() }));

async function setPrices(client: Client, products: string[]): Promise<void> {
  for (const cents of [100, 200])
    await forEachConcurrently(products, 16, (productId) => client.call<void>('/prices', { productId, cents }));
}

async function judgePrices(project: Project, what: string, products: string[]): Promise<void> {
  await untilCalled(project, 'prices', 2 * products.length);
  const calls = Map.groupBy(callsOf(project, 'prices'), (line) => line.split(' ')[0]);
  const wrong = products.filter((id) => calls.get(id)?.join() !== `${id} 100,${id} 200`);
  report(what, { holds: wrong.length === 0, says: `${wrong.length} of ${products.length} products have other calls` });
}

async function moveWithBacklog(project: Project): Promise<void> {
  const [old, products] = [project.with(), idsOf(500, 'product')];
  const served = await launch(old, 'serve', { processes: 2 });
  await old.tradewind('workers', 'pause', PRICES);
  await sleep(6_000);
  await setPrices(await served.connect(), products);
  const rows = 'select from tradewind_catalog.backlog having count(*) = 1000';
  await waitUntil('the commands wait', async () => (await sql(old.env.DATABASE_URL!, rows)).length > 0, SLOWLY);
  const { name } = await reserveCompose(project);
  const move = project.with({ DATABASE_URL: old.env.DATABASE_URL }).start('move', '--to', 'compose');
  await move.waitUntil('the move has ended', () => move.err.includes('Tradewind is up'), 600_000);
  const moved = project.with({ TOPOLOGY: 'compose' });
  report('a pause outlasts the move', {
    holds: callsOf(project, 'prices').length === 0,
    says: 'no call before it ends',
  });
  await moved.tradewind('workers', 'resume', PRICES);
  await judgePrices(project, '1,000 moved commands are each called once, in order', products);
  report('ledger after the move', await judgeLedger(moved));
  await move.stop();
  await composeDown({ name }, { volumes: true });
}

async function keepOrder({ project, client }: Scene): Promise<void> {
  await setPrices(client, idsOf(10, 'product'));
  await judgePrices(project, 'a retry is not overtaken', idsOf(10, 'product'));
}

async function pauseLargeCommands({ project, system, client }: Scene): Promise<void> {
  const measure = async () => (await sql<Record<'wal' | 'tables', string>>(system.databaseUrl('office'), SIZES))[0]!;
  await project.tradewind('workers', 'pause', 'office.store');
  await sleep(6_000);
  await addJobs(client, '/store', idsOf(100, 'file'), () => ({ text: randomBytes(45_000).toString('hex') }));
  const growWithin = async (ms: number) => {
    const [before, after] = [await measure(), await sleep(ms).then(measure)];
    const grown = (name: 'wal' | 'tables') => (Number(after[name]) - Number(before[name])) / 1e6;
    return {
      wal: grown('wal'),
      says: `${grown('wal').toFixed(1)} MB of WAL, ${grown('tables').toFixed(1)} MB of tables`,
    };
  };
  // Each saga sends one copy before it looks for its command's row.
  const [first, next] = [await growWithin(50_000), await growWithin(50_000)];
  report('9 MB that wait are not written again and again', {
    holds: next.wal < 3,
    says: `${first.says} in the first 50 s, and ${next.says} in the next`,
  });
  await project.tradewind('workers', 'resume', 'office.store');
}

async function throttleOneCustomer({ project, client }: Scene): Promise<void> {
  await addJobs(client, '/deliver', idsOf(600, 'notice'), () => ({ owner: 'throttled' }));
  await sleep(10_000);
  const began = performance.now();
  await addJobs(client, '/deliver', ['new']);
  await untilCalled(project, 'notices', 1);
  const seconds = (performance.now() - began) / 1_000;
  report('600 retries let a new command in', { holds: seconds < 15, says: `after ${seconds.toFixed(1)} s` });
}

async function waitForLimit({ project, system, client }: Scene): Promise<void> {
  await addJobs(client, '/send', idsOf(300, 'mail'));
  await sleep(70_000);
  const counted = `select count(*)::int as rows from backlog where queue = 'office.send'`;
  const [{ rows = 0 } = {}] = await sql<{ rows: number }>(system.databaseUrl('office'), counted);
  const unsent = 300 - callsOf(project, 'mails').length;
  const { queues } = JSON.parse(await project.judge('status', '--json')) as { queues: QueueDepth[] };
  const queued = queues.find(({ queue }) => queue === 'office.send');
  report('a mail that waits for a limit is one row', {
    holds: rows + (queued?.ready ?? NaN) < unsent + 30,
    says: `${unsent} unsent, ${rows} rows, and ${queued?.ready} in the queue`,
  });
}

async function killDuringReports({ project, system, client }: Scene): Promise<void> {
  await addJobs(client, '/render', idsOf(15, 'report'));
  for (const kills of [1, 2]) {
    await untilCalled(project, 'reports', 15 * kills);
    for (const pid of system.pidsOf('office').slice(1)) process.kill(pid, 'SIGKILL');
    await system.kill('office');
  }
  const wait = { headers: { prefer: 'wait=30' } };
  let confirmed = 0;
  for (const orderId of idsOf(45, 'order')) {
    const { outcome } = await client.call<{ outcome: string }>('/orders', { orderId, card: 'visa' }, wait);
    confirmed += Number(outcome === 'confirmed');
    await sleep(500);
  }
  report('suspects cancel no checkout', { holds: confirmed === 45, says: `${confirmed} of 45 are confirmed` });
}

async function barCards({ project, client }: Scene): Promise<void> {
  for (const orderId of idsOf(20, 'barred')) await client.call('/orders', { orderId, card: 'barred' });
  await untilCalled(project, 'releases', 20);
}

await experiment(async (bed) => {
  const install = async (name: string) => {
    const project = await installProject(bed, { name, system: new URL('../notes/backlogs.ts', import.meta.url) });
    project.write('system.ts', project.read('system.ts').replace('process.env.CALLS_FOLDER', `'${project.folder}'`));
    return project.with({ RATE_PER_SECOND: '10000', RATE_BURST: '10000' });
  };
  await moveWithBacklog(await install('moved'));

  const project = await install('store');
  const system = await launch(project, 'compose', { processes: 2 });
  const scene = { project, system, client: await system.connect() };
  project.write('trouble', '');
  for (const play of [keepOrder, pauseLargeCommands]) await play(scene);
  await Promise.all([throttleOneCustomer, waitForLimit, barCards].map((play) => play(scene)));
  await killDuringReports(scene);
  rmSync(project.path('trouble'));
  report('ledger', await judgeLedger(project, [], '600s'));
  const charged = callsOf(project, 'charges').filter((id) => id.startsWith('barred')).length;
  report('20 cancelled orders free their seats, and are never charged', {
    holds: charged === 0,
    says: `${charged} charged`,
  });
});
