import { withBed, type Bed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startDatabaseServer } from '../../test/bed/postgres.ts';
import type { Benchmark } from '../benchmark.ts';
import { rotate } from '../embedded/turns.ts';
import { row } from '../result.ts';
import { valuesOf } from '../statistics.ts';
import { BookingLoad } from './booking-load.ts';
import { cpuMsOf, measureBookings } from './measure-bookings.ts';
import { givePast, withInvoices } from './past.ts';
import { timeCommands } from './time-commands.ts';

const FULL = { window: 64 };
const PHASE_MS = 4_000;
const WITHIN_A_FIFTH = { lower: { ratio: 1 / 1.2 }, higher: { ratio: 0.8 } };

type Site = Awaited<ReturnType<typeof open>>;

/** Measures the hotel on `serve` with a long history, beside an empty one. */
export const hotelHistory: Benchmark = ({ short, say }) =>
  withBed('history', async (bed) => {
    const runs = short ? 1 : 7;
    const sites = [await open(bed, 'old'), await open(bed, 'empty')] as const;
    const [old, empty] = sites;
    await givePast(old.system, short ? { open: 1_000, past: 5_000 } : { open: 100_000, past: 1_000_000 });
    say('  The history is there.');
    const turns = Array.from({ length: runs }, (_, run) => rotate([...sites], run)).flat();
    for (const site of turns) site.starts.push(await measureStart(site));
    for (const { load, pids } of sites) await measureBookings(load, pids(), 3 * PHASE_MS, FULL);
    for (const { load, pids, busy } of turns) busy.push(await measureBookings(load, pids(), PHASE_MS, FULL));
    const compare = (what: string, unit: string, phase: 'starts' | 'busy', field: string) => {
      const better = field === 'rate' ? 'higher' : 'lower';
      const peer = { name: 'empty', values: valuesOf(empty[phase], field) };
      return row({ what, unit, better, ours: valuesOf(old[phase], field), peer, goal: WITHIN_A_FIFTH[better] });
    };
    const rows = [
      compare('a start, until ready', 'ms', 'starts', 'ms'),
      compare('CPU of a start', 'ms', 'starts', 'cpuMs'),
      compare('64 in flight: bookings settled', '1/s', 'busy', 'rate'),
      compare('64 in flight: CPU per booking', 'ms', 'busy', 'cpuMs'),
    ];
    const table = await timeCommands(old.system.project, old.load, say);
    return { title: 'A million bookings', method, runs, limits, rows, table };
  });

async function open(bed: Bed, name: string) {
  const project = await installProject(bed, { example: 'hotel', name, env: { LOG_LEVEL: 'error' } });
  project.write('bookings.ts', withInvoices(project.read('bookings.ts')));
  const settings = { shared_buffers: '1GB', max_wal_size: '4GB' };
  const postgres = await startDatabaseServer(bed, { folder: `${project.folder}-postgres`, settings });
  await postgres.createDatabases(['hotel']);
  const system = await launch(project, 'serve', { databaseUrl: postgres.url('hotel') });
  const load = new BookingLoad(
    [system.origin()],
    await project.tradewind('token', '--role', 'operator', '--ttl', '24h'),
  );
  bed.defer(() => load.close());
  const pids = () => [postgres, ...system.processes].map(({ pid }) => pid);
  return { system, load, pids, starts: [] as Record<string, number>[], busy: [] as Record<string, number>[] };
}

async function measureStart({ system, pids }: Site) {
  await system.processes[0]?.stop();
  const [cpuMs, began] = [cpuMsOf(pids()), performance.now()];
  await system.processes[0]?.start();
  return { ms: performance.now() - began, cpuMs: cpuMsOf(pids()) - cpuMs };
}

const method = [
  'examples/hotel is installed from the tarball, and gets one more step, at which a booking on an invoice waits for 30 days. It runs twice, each time as one process of `serve` on a PostgreSQL of its own, with 1 GB of buffers. ' +
    'In one database, SQL multiplies 200 real bookings to 1,000,000 that have ended and 100,000 that wait, with their rooms, receipts, timers and rows of the view. Stored responses, which last a day, are not copied. ' +
    'The other database begins empty. The two take turns. CPU is that of Node and PostgreSQL.',
  'Then each command runs once on the large database, beside 20 bookings a second. After 45 s it is cut off, unless it expects to end within five minutes. ' +
    '[The growth test](/test/growth/README.md) also plays the commands for which the hotel has no data.',
].join('\n\n');

const limits =
  'A start parses the timer of each open saga, to check that it knows their steps. The commands that were cut off read every event, and their estimates were not checked by a whole run. A rehearsal needs a sample at this size, and still reads every event. Each command’s time includes the start of Node.';
