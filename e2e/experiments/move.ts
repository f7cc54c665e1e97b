import { setTimeout as sleep } from 'node:timers/promises';
import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import { lockDataFolder, readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import { tokenIdentity } from '@tradewind/run/running-system/token-identity.ts';
import type { Bed } from '../../test/bed/bed.ts';
import { describeFailures, isReady, type Client } from '../../test/bed/client.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { Guests } from '../../test/bed/guests.ts';
import { trustIssuer } from '../../test/bed/hosted.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import type { Project } from '../../test/bed/project.ts';
import { readNumber } from '../../test/bed/settings.ts';
import { reserveCompose } from '../../test/bed/topologies/compose.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { readLog } from '../harness/read-log.ts';
import { findPause, judgeCursor, judgePause, judgeRetries, judgeTimers, REMINDER_MS } from '../hotel/move-verdicts.ts';
import { judgeBookings } from '../hotel/stored-bookings.ts';

// The hotel from the tarball goes from `serve` to compose under load: docs/operate/move.md.

const bookings = readNumber('BOOKINGS', 20_000);
const perSecond = readNumber('LOAD', 20);
const BOOKINGS_AT_ONCE = 500;
const MOVE_WITHIN_MS = 900_000;
const REMINDER = `
const reminder = saga(bookings, 'reminder', { input: z.object({ reminderId: z.string() }), id: 'reminderId' }).wait('${REMINDER_MS}ms');

export default service(bookings, [
  reminder,
  post('/reminders', reminder),`;

/** Every fourth booking asks for the room of the one before, and every tenth has a bad card. */
async function visit(guests: Guests, number: number): Promise<void> {
  const roomId = number % 4 === 3 ? `room-${number - 1}` : await guests.addRoom(`room-${number}`);
  await guests.book(roomId, number % 10 === 9 ? 'expired' : 'visa');
}

function settle(client: Client, saga: string): Promise<void> {
  return waitUntil(`each ${saga} has ended`, async () => {
    const { counts } = await client.call<{ counts: Record<string, number> }>(`/sagas/${saga}?limit=0`);
    return Object.values(counts).every((open) => open === 0);
  });
}

async function makeHistory(guests: Guests): Promise<void> {
  for (let made = 0; made < bookings; made += BOOKINGS_AT_ONCE) {
    const batch = Array(Math.min(BOOKINGS_AT_ONCE, bookings - made)).keys();
    await forEachConcurrently(batch, 32, (at) => visit(guests, made + at));
    await settle(guests.client, 'booking');
    if (guests.bookings.size % 5_000 === 0) console.log(`${guests.bookings.size} bookings under serve`);
  }
}

/** Probes origins as a load balancer does, and chooses those that are ready in turn. */
function balance(bed: Bed, origins: string[]) {
  let [ready, turn] = [origins.slice(0, 1), 0];
  const probe = async () => {
    const answers = await Promise.all(origins.map(isReady));
    ready = origins.filter((_, at) => answers[at]);
    await sleep(100);
  };
  bed.defer(startLoad({ inFlight: 1 }, probe));
  return { origin: () => ready[(turn += 1) % ready.length] ?? origins[0]!, listReady: () => ready.join() };
}

async function moveWithKill(shell: Project): Promise<void> {
  const startUntil = async (said: RegExp) => {
    const move = shell.start('move', '--to', 'compose');
    move.child.stderr?.pipe(process.stderr, { end: false });
    await move.waitUntil(`the move says ${said}`, () => said.test(move.err), MOVE_WITHIN_MS);
    return move;
  };
  console.log(await shell.tradewind('move', '--to', 'compose', '--dry-run'));
  await (await startUntil(/Copying the history: \d+,|Copied/)).stop('SIGKILL');
  console.log('kill -9 of the move, which then starts again');
  await startUntil(/Tradewind is up/);
}

await experiment(async (bed) => {
  const hotel = await installProject(bed, { example: 'hotel' });
  hotel.write('bookings.ts', hotel.read('bookings.ts').replace('export default service(bookings, [', REMINDER));
  const [old, data] = [hotel.with({ LOG_LEVEL: 'warn' }), hotel.path('.tradewind')];
  // The old processes trust the issuer of the new platform, so that clients keep their token.
  lockDataFolder(data, 'hotel').release();
  const token = await (await trustIssuer(old, data, tokenIdentity.issuer)).issue({ operator: 'e2e' }, 86_400_000);
  const served = await launch(old, 'serve', { processes: 2 });
  await reserveCompose(hotel);
  const newOrigin = `http://127.0.0.1:${hotel.env.PORT}`;
  const { origin, listReady } = balance(bed, [...served.processes.map((each) => each.origin), newOrigin]);
  const client = await served.connect({ origin, token });
  const guests = new Guests(client);
  await makeHistory(guests);

  const [listened, since] = [await readLog(client, 'bookings'), performance.now()];
  const remind = (reminderId: string) => client.send('/reminders', { reminderId }).then(() => reminderId);
  const stopReminders = startLoad({ perSecond: 1 }, (number) => remind(`reminder-${number}`));
  const stopBookings = startLoad({ perSecond }, (number) => visit(guests, bookings + number));
  await moveWithKill(hotel.with({ DATABASE_URL: old.env.DATABASE_URL }));
  await sleep(REMINDER_MS);
  const [reminders] = await Promise.all([stopReminders(), stopBookings()]);
  for (const saga of ['booking', 'reminder']) await settle(client, saga);

  const [pause, database] = [findPause(guests, since), readAnnouncement(data)!.databases.bookings!];
  report('writes pause for at most 10 s', judgePause(pause));
  report('no request fails', { holds: client.failures.length === 0, says: describeFailures(client.failures) });
  report('a retry across the move gets its first answer', await judgeRetries(guests, pause));
  report('no accepted booking is lost or doubled', await judgeBookings(database, guests));
  report('a timer set before the move fires after it', await judgeTimers(database, reminders, pause));
  report("a listener's cursor goes on where it was", await judgeCursor(client, listened));
  report('only the new gateway is ready', { holds: listReady() === newOrigin, says: listReady() });
  report('ledger', await judgeLedger(hotel.with({ TOPOLOGY: 'compose' }), guests.bookings.keys()));
});
