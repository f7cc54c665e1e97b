import { setTimeout as sleep } from 'node:timers/promises';
import { withBed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import type { Benchmark } from '../benchmark.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';
import { warmUp } from '../embedded/warm-up.ts';
import { row, type BenchmarkRow, type Goal } from '../result.ts';
import { BookingLoad } from './booking-load.ts';
import { openOurs, openRestate, type ServiceSite } from './service-sites.ts';

const SIZES = [1, 2, 4];
const RATE_GOALS: Record<number, Goal> = { 1: { ratio: 2 }, 4: { ratio: 1.5 } };
const IN_FLIGHT_A_PROCESS = 32;
/** A backend of PostgreSQL reports its counts at most once a second. */
const REPORTED_AFTER_MS = 1_100;

const [RATE, P50, NODE, CPU] = [
  'bookings settled',
  'placed → settled, p50',
  'CPU per booking in Node',
  'CPU per booking',
];
const TRANSACTIONS = 'transactions per booking';

type Figures = Record<string, number>;
type Turns = { busy: Figures[]; alone: Figures[] };

/** Measures the hotel as services on Kafka and RabbitMQ, beside the same two services on Restate. */
export const hotelServices: Benchmark = async ({ short, say }) => {
  const runs = short ? 1 : 5;
  const found = new Map<number, { ours: Turns; peer: Turns }>();
  await withBed('installed', async ({ folder }) => {
    for (const size of SIZES) {
      const side = (name: string, open: typeof openOurs) =>
        withBed('hotel', async (bed) => {
          const project = await installProject(bed, { example: 'hotel', installations: folder });
          const tell = (line: string) => say(`  ${name}, ${size} a service: ${line}`);
          return measureSite(await open(project, size), { size, runs, say: tell });
        });
      found.set(size, { ours: await side('Tradewind', openOurs), peer: await side('Restate', openRestate) });
    }
  });
  const growth = (what: string) => {
    const [one, four] = [1, 4].map((size) => valuesOf(found.get(size)?.ours.busy, what));
    const ours = four?.map((value, turn) => value / (one?.[turn] ?? NaN)) ?? [];
    return row({ what: `four processes ÷ one: ${what}`, unit: '×', better: 'lower', ours, goal: { atMost: 1.25 } });
  };
  const rows = [growth(NODE), growth(TRANSACTIONS), ...[...found].flatMap(([size, sides]) => rowsOf(size, sides))];
  return { title: 'The hotel as services', method, runs, limits, rows };
};

async function measureSite(
  site: ServiceSite,
  { size, runs, say }: { size: number; runs: number; say(line: string): void },
) {
  const load = new BookingLoad(site.origins, site.token);
  const turns: Turns = { busy: [], alone: [] };
  const window = IN_FLIGHT_A_PROCESS * size;
  await warmUp(async () => (await measure(site, load, window, 5_000))[RATE] ?? 0, { isShort: runs === 1, say });
  for (let run = 1; run <= runs; run += 1) {
    const [busy, alone] = [await measure(site, load, window, 4_000), await measure(site, load, 1, 1_500)];
    turns.busy.push(busy);
    turns.alone.push(alone);
    say(`${busy[RATE]?.toFixed(0)}/s, Node ${busy[NODE]?.toFixed(1)} ms; alone ${alone[P50]} ms`);
  }
  await load.close();
  const breaches = await site.check();
  if (breaches.length > 0) throw new Error(breaches.join('; '));
  return turns;
}

/** Measures from an empty window until it is empty again. */
async function measure(site: ServiceSite, load: BookingLoad, window: number, ms: number): Promise<Figures> {
  const observe = () => ({ ...processTreeUsage(site.pids), at: Date.now(), settled: load.settled });
  await load.prepareFor(ms, { window });
  const count = () => (window > 1 ? sleep(REPORTED_AFTER_MS).then(site.count) : Promise.resolve<Figures>({}));
  const [counted, before] = [await count(), observe()];
  await load.runFor(ms, { window });
  await load.drain();
  const after = observe();
  const each = (total: number) => total / (after.settled - before.settled);
  const counts = Object.entries(await count()).map(([what, n]) => [
    `${what} per booking`,
    each(n - (counted[what] ?? 0)),
  ]);
  return {
    [RATE]: 1_000 / each(after.at - before.at),
    [P50]: (await load.outcomesSince(new Date(before.at).toISOString())).latency.p50,
    [NODE]: each(after.nodeCpuMs - before.nodeCpuMs),
    [CPU]: each(after.nodeCpuMs + after.otherCpuMs - before.nodeCpuMs - before.otherCpuMs),
    ...Object.fromEntries(counts),
  };
}

function rowsOf(size: number, { ours, peer }: { ours: Turns; peer: Turns }): BenchmarkRow[] {
  const toRow = (phase: keyof Turns, what: string, unit: string, goal?: Goal) =>
    row({
      what: `${size} a service, ${phase === 'busy' ? IN_FLIGHT_A_PROCESS * size : 1} in flight: ${what}`,
      unit,
      better: what === RATE ? 'higher' : 'lower',
      ours: valuesOf(ours[phase], what),
      ...(unit && { peer: { name: 'Restate', values: valuesOf(peer[phase], what) }, unpaired: true }),
      ...(goal && { goal }),
    });
  const counts = Object.keys({ ...ours.busy[0] }).filter((what) => ![RATE, P50, NODE, CPU].includes(what));
  return [
    toRow('alone', P50, 'ms', size === 2 ? { ratio: 0.5 } : undefined),
    toRow('busy', RATE, '1/s', RATE_GOALS[size]),
    ...[NODE, CPU].map((what) => toRow('busy', what, 'ms')),
    ...counts.map((what) => toRow('busy', what, '')),
  ];
}

function valuesOf(turns: Figures[] = [], what: string): number[] {
  return turns.map((figures) => figures[what] ?? NaN);
}

const method = [
  'examples/hotel is installed from the tarball, and runs on compose with one, two and four processes of each service, behind one gateway. ' +
    'Kafka, RabbitMQ and PostgreSQL are in containers, with TLS. The guests are those of the hotel on `serve`, 32 for each process of a service. ' +
    'Two cores cannot show a speed-up, so the rows count what a booking costs. Background work is included. Packets stand for the requests to a broker.',
  'On Restate, the bookings call the rooms in other processes, through one Restate server. They have no gateway, token, events or view, and reach PostgreSQL by a Unix socket. ' +
    'Each side is started once for each size, gets full load until its rate is steady, and has all its turns in a row, since the idle servers of one side would take CPU from the other. The books are checked afterwards.',
].join('\n\n');

const limits =
  'With four processes, loads of streams are about a third of the further transactions of a booking, so bringing answers to the process that has their saga could not reach the goal. The same two cores serve each size, so each of four processes gets less than a quarter of the bookings, makes smaller batches, and still has all its polls and heartbeats. A booking alone passes RabbitMQ and Kafka once each, behind an outbox each.';
