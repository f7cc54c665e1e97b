import { setTimeout as sleep } from 'node:timers/promises';
import type { Launched } from '@tradewind/run/os/launch.ts';
import { percentile } from '@tradewind/run/os/percentile.ts';
import type { Bed } from '../../test/bed/bed.ts';
import { describeFailures, type Client } from '../../test/bed/client.ts';
import { judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import type { Project } from '../../test/bed/project.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { measureLiveBytes, growthOf, askNumber } from './live-bytes.ts';

const [PERIOD_MS, PERIODS, WARM_UP_MS, SEATS_A_SHOW] = [50_000, 5, 15_000, 100];
const BETWEEN_KILLS_MS = 8_000;
const SERVICES = ['billing', 'sales', 'shows', 'office'];
const LASTING = '(^|/)(show|till)-|^(seats|programme)\\.';
const LEASE = "select data ->> 'until' from levels where name = 'retention:lease'";

/** Sells tickets at a steady rate over five periods, kills the job in the last two, and then lets all expire. */
export async function playSteadyLoad(bed: Bed, topology: 'serve' | 'compose', perSecond: number): Promise<void> {
  const project = await installProject(bed, {
    example: 'tickets',
    name: topology,
    env: { IDEMPOTENCY_KEYS_KEPT: '1m' },
  });
  project.write(
    'contracts.ts',
    project.read('contracts.ts').replace('tenants: true', `tenants: true, retention: '${PERIOD_MS}ms'`),
  );
  const system = await launch(project, topology, { processes: topology === 'serve' ? 2 : 1 });
  const client = await system.connect();
  const measure = () =>
    measureLiveBytes(
      SERVICES.map((each) => system.databaseUrl(each)),
      LASTING,
    );
  const [empty, began] = [await measure(), performance.now()];
  const until = (periods: number) => began + periods * PERIOD_MS - performance.now();

  const stopLoad = startLoad({ perSecond }, createBuyer(client));
  const leaseUrl = system.databaseUrl('billing');
  const kill = () =>
    'launched' in system
      ? killCommand(project, leaseUrl, system.launched)
      : killInPass(leaseUrl, () => system.kill('', Math.round(Math.random())));
  const killing = sleep(until(3)).then(async () => {
    let hits = 0;
    for (; until(PERIODS) > 0; await sleep(BETWEEN_KILLS_MS)) hits += Number(await kill());
    return hits;
  });
  const scans: { from: number; to: number }[] = [];
  for (let periods = 0.5; periods <= PERIODS; periods += 0.5) {
    await sleep(Math.max(0, until(periods)));
    const from = performance.now();
    const { total } = growthOf(empty, await measure());
    scans.push({ from, to: performance.now() });
    console.log(
      `  ${periods.toFixed(1)} periods ${(total / 1e6).toFixed(1).padStart(5)} MB ${'█'.repeat(total / perSecond / 40_000)}`,
    );
  }
  const [orders, hits] = [await stopLoad(), await killing];

  // Counting the bytes reads every table, so the orders of those moments say nothing about the job.
  const calm = orders.filter(({ sentAt, at }) => scans.every(({ from, to }) => at < from || sentAt > to));
  const p99 = (from: number, to: number) =>
    percentile(
      calm.filter(({ sentAt }) => sentAt > began + from && sentAt < began + to).map(({ at, sentAt }) => at - sentAt),
      0.99,
    );
  const [without, withJob] = [p99(WARM_UP_MS, PERIOD_MS), p99(1.2 * PERIOD_MS, 3 * PERIOD_MS)];
  console.log(
    `  p99 of an order until its outcome: ${without.toFixed(0)} ms before the first expiry, and ${withJob.toFixed(0)} ms with it`,
  );
  report('passes that were killed', { holds: hits > 0, says: String(hits) });
  report('failed requests', { holds: client.failures.length === 0, says: describeFailures(client.failures) });
  report(
    'ledger, while data expires',
    await judgeLedger(
      project,
      orders.map((_, number) => `north/order-${number}`),
    ),
  );
  await project.tradewind('projections', 'rebuild', 'office.desk');
  await project.tradewind('projections', 'rebuild', 'shows.seats');

  // The last sagas go after one period, and their notices after another.
  await sleep(Math.max(0, until(PERIODS + 2.9)));
  const sagas = await askNumber(system.databaseUrl('sales'), 'select count(*) from tombstones');
  const left = growthOf(empty, await measure(), sagas);
  report(`bytes that each of ${sagas} ended sagas leaves`, {
    holds: left.total <= 200,
    says: `${left.total} (${left.byTable})`,
  });
  await judgeRows(project, client);
  report('ledger, at the end', await judgeLedger(project));
  await project.tradewind('tenants', 'suspend', 'north');
  await project.tradewind('tenants', 'delete', 'north', '--confirm', 'north');
  await project.tradewind('projections', 'rebuild', 'shows.seats');
  report('ledger, once the tenant is deleted too', await judgeLedger(project));
}

/** Each show begins within a day, so an order's reminder is sent at once, and its saga ends. */
function createBuyer(client: Client) {
  const shows = new Map<string, Promise<unknown>>();
  return async (number: number) => {
    const showId = `play-${Math.floor(number / SEATS_A_SHOW)}`;
    const show = { showId, title: showId, startsAt: new Date(Date.now() + 3_600_000).toISOString(), price: 1_500 };
    if (!shows.has(showId)) shows.set(showId, client.send('/shows?tenant=north', show));
    await shows.get(showId);
    const order = {
      orderId: `order-${number}`,
      customerId: `customer-${number}`,
      seats: [{ showId, seat: number + 1 }],
      card: number % 5 ? 'visa' : 'expired',
    };
    return client.send('/orders?tenant=north', order, { headers: { prefer: 'wait=10' } });
  };
}

const isLeased = async (url: string) => (await askNumber(url, LEASE)) > Date.now();

/**
 * Kills a process at a random moment after a pass has begun.
 * @returns whether that process was in the pass, which a lease shows that nobody has released
 */
async function killInPass(url: string, kill: () => Promise<unknown>): Promise<boolean> {
  await waitUntil('a pass has begun', () => isLeased(url), { withinMs: 120_000, everyMs: 150 });
  await sleep(Math.random() * 400);
  const killed = kill();
  const lease = await sleep(100).then(() => askNumber(url, LEASE));
  await sleep(Math.max(0, lease - Date.now() - 200));
  const isLeft = lease > 0 && lease === (await askNumber(url, LEASE));
  return killed.then(() => isLeft);
}

/** Kills a `storage expire`. The command that runs compose is frozen meanwhile, since it would make the pass itself. */
async function killCommand(project: Project, url: string, { child }: Launched): Promise<boolean> {
  child.kill('SIGSTOP');
  try {
    await waitUntil('the lease is free', async () => !(await isLeased(url)), { everyMs: 150 });
    const command = project.start('storage', 'expire');
    return await killInPass(url, () => command.stop('SIGKILL'));
  } finally {
    child.kill('SIGCONT');
  }
}

async function judgeRows(project: Project, client: Client): Promise<void> {
  const token = await project.tradewind('token', '--customer', 'olga', '--roles', 'organiser', '--tenant', 'north');
  const lists = await Promise.all(
    ['/order-counts', '/office/orders'].map((path) => client.call<{ items: object[] }>(path, undefined, { token })),
  );
  const { taken } = await client.call<{ taken: number[] }>('/shows/play-0/seats?tenant=north');
  const rows = lists.flatMap(({ items }) => items).length;
  report('rows', {
    holds: rows === 0 && taken.length === 0.8 * SEATS_A_SHOW,
    says: `${rows} of orders, and ${taken.length} taken seats in the first show`,
  });
}
