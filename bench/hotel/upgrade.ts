import { setTimeout as sleep } from 'node:timers/promises';
import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { sayPause } from '../../compat/rollout/figures.ts';
import { withBed } from '../../test/bed/bed.ts';
import { describeFailures, type Client } from '../../test/bed/client.ts';
import { Guests } from '../../test/bed/guests.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import { startDatabaseServer } from '../../test/bed/postgres.ts';
import type { Project } from '../../test/bed/project.ts';
import type { ServedSystem } from '../../test/bed/topologies/serve.ts';
import { sql } from '../../test/harness/database.ts';
import type { Benchmark } from '../benchmark.ts';
import { listBreaches } from '../embedded/measured-program.ts';
import { row } from '../result.ts';
import { givePast, withInvoices } from './past.ts';
import { installReleased } from './released.ts';

const PER_SECOND = 20;
const STEADY_MS = 5_000;
/** So many of the open bookings are cancelled after the upgrade. */
const CANCELLED = 100;

const CONFIRMED_AND_CANCELLED = `
  select count(*) filter (where envelope ->> 'type' ~ 'bookings.confirmed')::int as confirmed,
    count(*) filter (where envelope ->> 'type' ~ 'bookings.cancelled')::int as cancelled,
    (select count(*)::int from timers where id like 'booking:%') as open
  from events`;

/** Upgrades the newest release's hotel under load, with a long history and many open sagas. */
export const hotelUpgrade: Benchmark = ({ short, say }) =>
  withBed('upgrade', async (bed) => {
    const released = await installReleased(bed);
    if (!released) return void say('  This needs the git history, which has the release.');
    const installed = await installProject(bed, { example: 'hotel' });
    for (const each of [released.project, installed]) each.write('bookings.ts', withInvoices(each.read('bookings.ts')));
    const postgres = await startDatabaseServer(bed, { settings: { shared_buffers: '512MB', max_wal_size: '4GB' } });
    await postgres.createDatabases(['hotel']);
    const system = await launch(released.project, 'serve', { databaseUrl: postgres.url('hotel') });
    await givePast(system, short ? { open: 1_000, past: 2_000 } : { open: 10_000, past: 100_000 });
    await system.add();
    say('  The history is there.');
    const before = await countBookings(system);
    const current = installed.with(released.project.env);
    const guests = new Guests(await system.connect());
    const { figures, visits } = await upgradeUnderLoad(system, current, guests);
    say(`  The rollout has ended: ${JSON.stringify(figures)}`);
    await cancelOpen(guests.client);
    if (guests.client.failures.length > 0) throw new Error(describeFailures(guests.client.failures));
    const breaches = listBreaches(
      await current.with({ GATEWAY_URL: system.origin() }).checkLedger(guests.bookings.keys()),
    );
    if (breaches.length > 0) throw new Error(breaches.join('\n'));
    const expired = visits.filter(({ stay }) => stay.card === 'expired').length;
    const expected = {
      confirmed: before.confirmed + visits.length - expired,
      cancelled: before.cancelled + expired + CANCELLED,
      open: before.open - CANCELLED,
    };
    const [wanted, found] = [expected, await countBookings(system)].map((each) => JSON.stringify(each));
    if (found !== wanted) throw new Error(`The hotel has ${found}, and should have ${wanted}.`);
    say(`  The ledger holds. ${visits.length} bookings came meanwhile, and the hotel has ${found}.`);
    const rows = Object.entries(figures).map(([what, seconds]) =>
      row({ what, unit: 's', better: 'lower', ours: [seconds] }),
    );
    return { title: `An upgrade from ${released.name} with a long history`, method, runs: 1, limits, rows };
  });

async function upgradeUnderLoad(system: ServedSystem, current: Project, guests: Guests) {
  const stopLoad = startLoad({ perSecond: PER_SECOND }, async (number) => {
    const cameAt = performance.now();
    const booking = await guests.visit(number);
    return { ...booking, ms: booking.at - cameAt };
  });
  await sleep(STEADY_MS);
  const beganAt = new Date();
  await current.tradewind('serve', '--migrate-only');
  const migratedAt = Date.now();
  await system.roll(current);
  await sleep(STEADY_MS);
  const visits = await stopLoad();
  const { pause, slowest } = await sayPause(system.databaseUrl('bookings'), beganAt);
  const figures = {
    'the command that migrates': (migratedAt - beganAt.getTime()) / 1_000,
    'the longest time in which no saga ended': pause,
    'the slowest saga': slowest,
    'the longest wait for a room and its booking, with retries': Math.max(...visits.map(({ ms }) => ms)) / 1_000,
  };
  return { figures, visits };
}

async function cancelOpen(client: Client): Promise<void> {
  const ids = Array.from({ length: CANCELLED }, (_, at) => `open-00001-${at}`);
  await mapInBatches(ids, 10, (id) => client.send(`/bookings/${id}/cancel`, null));
}

async function countBookings(system: ServedSystem) {
  type Counts = Record<'confirmed' | 'cancelled' | 'open', number>;
  const [counts] = await sql<Counts>(system.databaseUrl('bookings'), CONFIRMED_AND_CANCELLED);
  return { confirmed: 0, cancelled: 0, open: 0, ...counts };
}

const method =
  "The release and today's code are each installed from their tarball, with their examples/hotel. The release makes 200 bookings, which SQL multiplies to 100,000 that have ended and 10,000 that wait. " +
  `Two processes of its \`serve\` then take ${PER_SECOND} bookings a second, while today's \`serve --migrate-only\` runs, and today's processes replace them one by one. ` +
  `Afterwards ${CANCELLED} of the waiting bookings are cancelled. The run fails unless each request has succeeded, each booking has its outcome, and the ledger holds.`;

const limits =
  'If the format of the data changes, the earlier processes cannot write once the first new one has raised the fence. A saga whose partition one of them holds then waits until that process stops.';
