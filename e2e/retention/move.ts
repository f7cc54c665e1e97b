import { lockDataFolder, readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import { tokenIdentity } from '@tradewind/run/running-system/token-identity.ts';
import type { Bed } from '../../test/bed/bed.ts';
import { judgeLedger, report } from '../../test/bed/experiment.ts';
import { Guests } from '../../test/bed/guests.ts';
import { trustIssuer } from '../../test/bed/hosted.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { reserveCompose } from '../../test/bed/topologies/compose.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { book, declareRetention } from './hotel.ts';
import { askNumber } from './live-bytes.ts';

const MOVE_WITHIN_MS = 600_000;

/** Rehearses and moves a hotel whose first bookings have expired, and lets later ones expire on Kafka. */
export async function playMove(bed: Bed): Promise<void> {
  const hotel = await installProject(bed, { example: 'hotel', name: 'moved' });
  const deployed = await installProject(bed, { example: 'hotel', name: 'deployed' });
  for (const each of [hotel, deployed]) declareRetention(each, '30s');
  const [old, data] = [hotel.with({}), hotel.path('.tradewind')];
  lockDataFolder(data, 'hotel').release();
  const token = await (await trustIssuer(old, data, tokenIdentity.issuer)).issue({ operator: 'e2e' }, 3_600_000);
  const served = await launch(old, 'serve');
  let { origin } = served.processes[0]!;
  const guests = new Guests(await served.connect({ origin: () => origin, token }));
  const expireAll = (url: string) =>
    waitUntil(
      'all bookings have expired',
      async () => (await askNumber(url, 'select count(*) from tombstones')) === guests.bookings.size,
      { withinMs: 180_000, everyMs: 1_000 },
    );
  await book(guests, 20);
  await expireAll(served.databaseUrl('bookings'));
  await book(guests, guests.bookings.size + 20);
  console.log(await old.tradewind('rehearse', '--against', deployed.folder));

  await reserveCompose(hotel);
  const move = hotel.with({ DATABASE_URL: old.env.DATABASE_URL }).start('move', '--to', 'compose');
  await move.waitUntil('the move has ended', () => move.err.includes('Tradewind is up'), MOVE_WITHIN_MS);
  origin = `http://127.0.0.1:${hotel.env.PORT}`;
  const moved = hotel.with({ TOPOLOGY: 'compose' });
  await book(guests, guests.bookings.size + 20);
  report('ledger, after the move', await judgeLedger(moved, guests.bookings.keys()));
  await expireAll(readAnnouncement(data)!.databases.bookings!);
  await moved.tradewind('projections', 'rebuild', 'bookings.status');
  const { items } = await guests.client.call<{ items: object[] }>('/bookings');
  report('rows of a view that is rebuilt', { holds: items.length === 0, says: String(items.length) });
  report('ledger, once all has expired', await judgeLedger(moved, guests.bookings.keys()));
}
