import { setTimeout as sleep } from 'node:timers/promises';
import { withBed, type Bed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import type { Benchmark } from '../benchmark.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';
import { rotate } from '../embedded/turns.ts';
import { withInterval } from '../pages/figures.ts';
import { ratio, summarize, valuesOf } from '../statistics.ts';
import { BookingLoad } from './booking-load.ts';
import { cpuMsOf, measureBookings } from './measure-bookings.ts';
import { pidOf } from './service-sites.ts';

const PARTITIONS = [12, 24, 48];
const [FULL, STEADY] = [{ window: 64 }, { window: 64, perSecond: 10 }];
const WARM_UP = 1_500;
const PHASE_MS = 4_000;

type Site = Awaited<ReturnType<typeof open>>;

/** Measures what more partitions cost the hotel on Kafka, when idle and under load. */
export const hotelPartitions: Benchmark = ({ short, say }) =>
  withBed('partitions', async (bed) => {
    const runs = short ? 1 : 6;
    const sites: Site[] = [];
    for (const partitions of PARTITIONS) sites.push(await open(bed, partitions));
    for (const { load, pids } of short ? [] : sites)
      while (load.settled < WARM_UP) await measureBookings(load, pids, PHASE_MS, FULL);
    for (let run = 0; run < runs; run += 1) {
      const idle = await Promise.all(sites.map(measureIdle));
      for (const site of rotate(sites, run)) {
        site.turns.push({ ...idle[sites.indexOf(site)], ...(await measureBusy(site)) });
        say(`  ${site.partitions} partitions: ${JSON.stringify(site.turns.at(-1))}`);
      }
    }
    for (const { project } of sites) await project.tradewind('ledger', 'check', '--wait', '120s');
    return { title: 'What partitions cost', method, runs, limits, rows: [], table: tableOf(sites) };
  });

async function open(bed: Bed, partitions: number) {
  const env = { KAFKA_PARTITIONS: String(partitions), RATE_PER_SECOND: '100000', RATE_BURST: '100000' };
  const project = await installProject(bed, { example: 'hotel', name: `hotel-${partitions}`, env });
  const system = await launch(project, 'compose');
  const load = new BookingLoad([system.origin()], await project.tradewind('token', '--role', 'operator'));
  bed.defer(() => load.close());
  const node = [system.launched.child.pid ?? 0];
  const kafka = system.containers.filter(({ name }) => name === 'kafka').map(({ id }) => pidOf(id));
  const pids = [...node, ...system.containers.map(({ id }) => pidOf(id))];
  return { partitions, project, load, node, kafka, pids, turns: [] as Record<string, number>[] };
}

async function measureIdle({ pids }: Site) {
  // The views catch up with the last load first.
  await sleep(PHASE_MS);
  const before = cpuMsOf(pids);
  await sleep(PHASE_MS);
  return { 'idle: CPU, % of a core': (100 * (cpuMsOf(pids) - before)) / PHASE_MS };
}

async function measureBusy({ load, pids, node, kafka }: Site) {
  const steady = await measureBookings(load, pids, PHASE_MS, STEADY);
  const full = await measureBookings(load, pids, PHASE_MS, FULL);
  return {
    '10 a second: CPU per booking, ms': steady.cpuMs,
    '10 a second: p50, ms': steady.p50,
    '64 in flight: CPU per booking, ms': full.cpuMs,
    '64 in flight: bookings a second': full.rate,
    '64 in flight: p99, ms': full.p99,
    'memory of Node, MB': processTreeUsage(node).megabytes,
    'memory of Kafka, MB': processTreeUsage(kafka).megabytes,
  };
}

function tableOf(sites: Site[]): string[][] {
  const [fewest, ...others] = PARTITIONS;
  const lines = Object.keys({ ...sites[0]?.turns[0] }).map((what) => {
    const [base = [], ...more] = sites.map(({ turns }) => valuesOf(turns, what));
    const spreads = [...[base, ...more].map(summarize), ...more.map((values) => ratio(values, base, 'higher'))];
    return [what, ...spreads.map((spread) => withInterval(spread))];
  });
  return [['partitions', ...PARTITIONS.map(String), ...others.map((each) => `${each} ÷ ${fewest}`)], ...lines];
}

const method =
  'examples/hotel is installed from the tarball, and runs three times on compose, each time with its own Kafka, RabbitMQ and PostgreSQL, and one process of each service. ' +
  'After 1,500 bookings each, the three take turns under load, and are idle at the same time. CPU is that of the processes and the containers. The books are checked afterwards.';

const limits =
  'The same events spread over more partitions make smaller batches. The hotel has two topics on one broker; replicas of partitions were not measured. ' +
  'The two idle systems and other work shared the cores, so CPU time says more than rates and latencies do.';
