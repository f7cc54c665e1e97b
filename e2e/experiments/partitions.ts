import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import { openBrokers } from '@tradewind/run/running-system/brokers.ts';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import type { Client } from '../../test/bed/client.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { Guests } from '../../test/bed/guests.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import { endOf } from '../../test/bed/project.ts';
import { readNumber } from '../../test/bed/settings.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { readLog } from '../harness/read-log.ts';
import { judgeBookings, readBookings } from '../hotel/stored-bookings.ts';

// The hotel from the tarball goes from 4 to 12 partitions on compose, with sagas open and a kill: docs/operate/scaling.md.

const bookings = readNumber('BOOKINGS', 2_000);
const RAISE = ['recover', '--partitions', '12'];
const TOPICS = ['tradewind.rooms', 'tradewind.bookings'];
const PATIENT = { withinMs: 300_000 };
const STOPPED = 'The services are stopped';
const CHARGE = '.step(bookings.Charge';

async function countOpen(client: Client): Promise<number> {
  const { counts } = await client.call<{ counts: Record<string, number> }>('/sagas/booking?limit=0');
  return Object.values(counts).reduce((sum, open) => sum + open, 0);
}

async function readRows(client: Client, cursor?: string): Promise<{ status: string }[]> {
  const path = `/bookings?limit=100${cursor ? `&cursor=${cursor}` : ''}`;
  const { items, nextCursor } = await client.call<{ items: { status: string }[]; nextCursor?: string }>(path);
  return nextCursor ? [...items, ...(await readRows(client, nextCursor))] : items;
}

const secondsSince = (start: number) => ((performance.now() - start) / 1_000).toFixed(1);

await experiment(async (bed) => {
  const hotel = await installProject(bed, { example: 'hotel' });
  hotel.write('bookings.ts', hotel.read('bookings.ts').replace(CHARGE, `.wait('3s')${CHARGE}`));
  const system = await launch(hotel, 'compose');
  const [client, database] = [await system.connect(), system.databaseUrl('bookings')];
  const brokers = await openBrokers(readAnnouncement(hotel.env.DATA!)!, 'ledger');
  bed.defer(() => brokers.close());
  const readEnds = async () => (await Promise.all(TOPICS.map((topic) => brokers.log.ends(topic)))).flat();
  const settle = () => waitUntil('all bookings have ended', async () => (await countOpen(client)) === 0, PATIENT);
  const guests = new Guests(client);
  await forEachConcurrently(Array(bookings).keys(), 16, async (number) => void (await guests.visit(number)));
  await settle();
  const listened = await readLog(client, 'bookings');
  console.log(await hotel.judge(...RAISE, '--dry-run'));

  const stopLoad = startLoad({ perSecond: 10 }, guests.visit);
  await sleep(3_000);
  const killed = hotel.start(...RAISE);
  await killed.waitUntil('the services are stopped', () => killed.err.includes(STOPPED), PATIENT.withinMs);
  const loading = stopLoad();
  const isFilling = async () => (await readEnds()).some(({ first, next }) => first > 0 && next > first + 1);
  await waitUntil('a topic is being filled again', isFilling, PATIENT);
  await killed.stop('SIGKILL');
  const atKill = await readBookings(database);
  const left = (await readEnds()).reduce((sum, { first, next }) => sum + next - first, 0);
  report('kill -9 on the way', { holds: killed.out === '', says: `the log has ${left} records` });

  const start = performance.now();
  console.log(await hotel.tradewind(...RAISE));
  console.log(`The second run took ${secondsSince(start)} s.`);
  await loading;
  await forEachConcurrently(Array(100).keys(), 8, async (number) => void (await guests.visit(number)));
  await settle();

  const { charged } = await readBookings(database);
  const carried = [...atKill.placed.keys()].filter((id) => charged.has(id) && !atKill.charged.has(id)).length;
  report('open sagas go on', { holds: carried > 0, says: `${carried} were begun before, and charged afterwards` });
  const sizes = (await readEnds()).map(({ first, next }) => next - first);
  report('both topics use 12 partitions', {
    holds: sizes.filter((size) => size > 1).length === 24,
    says: sizes.join(),
  });
  report('no accepted booking is lost or doubled', await judgeBookings(database, guests));
  report('ledger', await judgeLedger(hotel, guests.bookings.keys()));
  const rows = await readRows(client);
  await hotel.tradewind('projections', 'rebuild', 'status');
  const isSame = rows.length >= guests.bookings.size && isDeepStrictEqual(await readRows(client), rows);
  report('a rebuild gives the same rows', { holds: isSame, says: `${rows.length} rows` });
  const gone = await readLog(client, 'bookings', listened.nextCursor).then(() => 'it was taken', String);
  report("a listener's old cursor is refused", { holds: gone.includes('410'), says: gone.slice(-160) });
  const ids = new Set((await readLog(client, 'bookings')).events.map(({ id }) => id));
  const missed = listened.events.filter(({ id }) => !ids.has(id)).length;
  report('a listener finds its events again', {
    holds: missed === 0,
    says: `${missed} of ${listened.events.length} are missing`,
  });
  const lower = await endOf(hotel.start('recover', '--partitions', '6'));
  report('a lower number is refused', { holds: lower.code === 2, says: lower.err.trim().split('\n').at(-1) ?? '' });

  const again = hotel.start('recover', '--partitions', '24');
  await again.waitUntil('the services are stopped', () => again.err.includes(STOPPED), PATIENT.withinMs);
  const stoppedAt = performance.now();
  await again.waitUntil('the raise has ended', () => again.out !== '', PATIENT.withinMs);
  const [work, { code }] = [secondsSince(stoppedAt), await endOf(again)];
  const says = `${sizes.reduce((sum, size) => sum + size)} records in ${work} s; the services run after ${secondsSince(stoppedAt)} s`;
  report('from 12 to 24 without a kill', { holds: code === 0, says });
  report('ledger', await judgeLedger(hotel, guests.bookings.keys()));
});
