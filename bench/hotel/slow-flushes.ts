import { withBed, type Bed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startDatabaseServer } from '../../test/bed/postgres.ts';
import { Project } from '../../test/bed/project.ts';
import type { Benchmark } from '../benchmark.ts';
import { listBreaches } from '../embedded/measured-program.ts';
import { row, type Goal } from '../result.ts';
import { BookingLoad } from './booking-load.ts';
import { measureBookings } from './measure-bookings.ts';
import { buildDbos } from './peers/build.ts';
import { findMismatches } from './peers/hotel.ts';
import { installReleased } from './released.ts';
import { openOurs, type ServiceSite } from './service-sites.ts';

const SIZES = [1, 2, 4];
const GUESTS_A_PROCESS = 4;
/** With quicker flushes, four processes fill two cores, and the benchmark would measure those. */
const FLUSH_MS = 50;
const [SERVE, SERVICES, DBOS] = ['`serve`', 'services', 'DBOS'];

type Site = Omit<ServiceSite, 'count'>;
type Open = (bed: Bed, size: number) => Promise<Site>;

const SLOW = { commit_delay: String(1_000 * FLUSH_MS), commit_siblings: '0' };

/** Measures whether more processes settle more bookings, where each flush takes long and the processors are not the limit. */
export const hotelSlowFlushes: Benchmark = ({ short, say }) =>
  withBed('installed', async (installed) => {
    const runs = short ? 1 : 5;
    const install = (bed: Bed) => installProject(bed, { example: 'hotel', installations: installed.folder });
    const released = await installReleased(installed);
    const sides: Record<string, Open> = {
      [SERVE]: async (bed, size) => openOnOneDatabase(await install(bed), size),
      ...(released && {
        [released.name]: (bed, size) => openOnOneDatabase(new Project(bed, released.project.folder), size),
      }),
      [DBOS]: async (bed, size) => openOnOneDatabase(await install(bed), size, buildDbos()),
      [SERVICES]: async (bed, size) => openOurs(await install(bed), size, SLOW),
    };
    const rates = new Map<string, number[]>();
    for (const [name, open] of Object.entries(sides))
      for (const size of SIZES) {
        const found = await withBed('hotel', async (bed) => measureRates(await open(bed, size), size, runs));
        say(`  ${name}, ${size}: ${found.map(Math.round).join(', ')} a second`);
        rates.set(`${name} ${size}`, found);
      }
    const rows = toRows((name, size) => rates.get(`${name} ${size}`) ?? [], released ? [released.name, DBOS] : [DBOS]);
    return { title: 'More processes, with slow flushes', method, runs, limits, rows };
  });

async function openOnOneDatabase(project: Project, size: number, command?: [string, ...string[]]): Promise<Site> {
  const postgres = await startDatabaseServer(project.bed, { settings: SLOW });
  await postgres.createDatabases(['hotel']);
  const databaseUrl = postgres.url('hotel');
  const own = project.with({ RATE_PER_SECOND: '100000', RATE_BURST: '100000' });
  const system = await launch(own, 'serve', { command, databaseUrl });
  while (system.processes.length < size) await system.add();
  return {
    origins: system.processes.map(({ origin }) => origin),
    token: command ? 'none' : await own.tradewind('token', '--role', 'operator'),
    pids: [],
    check: async () => (command ? findMismatches(databaseUrl) : listBreaches(await own.checkLedger())),
  };
}

async function measureRates({ origins, token, pids, check }: Site, size: number, runs: number): Promise<number[]> {
  const load = new BookingLoad(origins, token);
  const measure = async (guests: number) => (await measureBookings(load, pids, 10_000, { window: guests * size })).rate;
  // More guests give the compilers more to learn from in the first half of the warm-up.
  for (const guests of [4 * GUESTS_A_PROCESS, GUESTS_A_PROCESS]) await measure(guests);
  const rates: number[] = [];
  while (rates.length < runs) rates.push(await measure(GUESTS_A_PROCESS));
  await load.close();
  const breaches = await check();
  if (breaches.length > 0) throw new Error(breaches.join('; '));
  return rates;
}

function toRows(ratesOf: (side: string, size: number) => number[], peers: string[]) {
  const common = { unit: '1/s', better: 'higher', unpaired: true } as const;
  const gain = (side: string, size: number, goal?: Goal) =>
    row({
      ...common,
      what: `${side}: ${size} processes ÷ one`,
      ours: ratesOf(side, size),
      peer: { name: 'one process', values: ratesOf(side, 1) },
      goal,
    });
  const beside = (name: string, size: number) => {
    const goals: Record<number, Goal> = name === DBOS ? { 4: { ratio: 2 } } : { 1: { ratio: 1 } };
    const what = `${SERVE}, ${size} ${size > 1 ? 'processes' : 'process'}: bookings settled`;
    return row({
      ...common,
      what,
      ours: ratesOf(SERVE, size),
      peer: { name, values: ratesOf(name, size) },
      goal: goals[size],
    });
  };
  return [
    ...[SERVE, SERVICES].flatMap((side) => [gain(side, 2), gain(side, 4, { ratio: 3 })]),
    ...SIZES.flatMap((size) => peers.map((name) => beside(name, size))),
  ];
}

const method =
  `PostgreSQL’s \`commit_delay\` holds each flush up by ${FLUSH_MS} ms, as a distant standby would. The services run on Kafka and RabbitMQ. ` +
  `The hotel, its guests and DBOS are those of the hotel from the package. Each process has ${GUESTS_A_PROCESS} guests. ` +
  'Each side is started once for each size, is warmed for 20 s, and has its turns of 10 s in a row. The books are checked afterwards.';

const limits =
  'A commit waits for the flush that is under way, and then for its own. With four processes, the two cores add some waiting. With flushes of 15 ms, four processes of `serve` fill both cores of a Xeon at 2 GHz, and settle only 1.7 times as many bookings as one.';
