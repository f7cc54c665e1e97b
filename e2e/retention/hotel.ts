import { setTimeout as sleep } from 'node:timers/promises';
import { withConnection } from '@tradewind/host/postgres/with-connection.ts';
import type { PassReport } from '@tradewind/upkeep/retention/pass.ts';
import { releases } from '../../compat/releases.ts';
import type { Bed } from '../../test/bed/bed.ts';
import { judgeLedger, report } from '../../test/bed/experiment.ts';
import { Guests } from '../../test/bed/guests.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import { endOf, Project } from '../../test/bed/project.ts';
import { versionOf } from '../../test/bed/versions.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { measureLiveBytes, growthOf, askNumber } from './live-bytes.ts';

/** Data is due this long after its last event: the retention of 10 s, and a margin. */
const DUE_AFTER_MS = 13_000;
/** A pass must do with this heap, whatever the history. */
const HEAP_MB = 128;
const PRINT_PEAK = `data:text/javascript,process.on('exit',()=>console.error('peak',process.resourceUsage().maxRSS))`;

export function declareRetention(hotel: Project, retention: string): void {
  hotel.copyExample('hotel');
  for (const file of ['rooms.ts', 'bookings.ts', 'system.ts']) {
    const keyed = hotel.read(file).replace("key: 'bookingId',", "$& expiresWith: 'bookings.booking',");
    hotel.write(
      file,
      keyed
        .replace(/\]\);\n$/, `], { retention: '${retention}' });`)
        .replace('workload:', `retention: '${retention}', $&`),
    );
  }
}

export async function book(guests: Guests, count: number): Promise<void> {
  const stop = startLoad({ inFlight: Math.min(32, count / 4) }, guests.visit);
  await waitUntil('all is booked', () => guests.bookings.size >= count, { withinMs: 600_000 });
  await stop();
}

/** Lets a history expire in one pass, and then one of ten times its length. */
export async function playLongPause(bed: Bed): Promise<void> {
  const hotel = await installProject(bed, { example: 'hotel' });
  declareRetention(hotel, '3650d');
  const system = await launch(hotel, 'serve');
  // Only the command sees the short period, so the process makes no pass of its own. The stores are told of it by hand.
  declareRetention(hotel, '10s');
  const [client, urls] = [await system.connect(), ['rooms', 'bookings'].map((each) => system.databaseUrl(each))];
  const expire = async (project: Project) => {
    for (const url of urls)
      await withConnection(url, (connection) =>
        connection.query(
          `update levels set data = '"10s"' where name = 'retention:period'; delete from levels where name ^@ 'retention:process:'`,
        ),
      );
    return endOf(project.start('storage', 'expire', '--json'));
  };
  // The answers under idempotency keys go after a day in any case.
  const measure = async () => ({ ...(await measureLiveBytes(urls, '^room-')), answers: 0 });
  for (const count of [1_500, 15_000]) {
    const [guests, empty] = [new Guests(client), await measure()];
    await book(guests, count);
    await sleep(DUE_AFTER_MS);
    const [full, began] = [await measure(), performance.now()];
    const { out, err } = await expire(
      hotel.with({ NODE_OPTIONS: `--max-old-space-size=${HEAP_MB} --import=${PRINT_PEAK}` }),
    );
    const sagas = (JSON.parse(out) as PassReport).services.reduce((sum, each) => sum + each.sagas, 0);
    const peak = Math.max(...[...err.matchAll(/peak (\d+)/g)].map(([, kilobytes]) => Number(kilobytes)));
    const says = `${sagas} sagas in ${((performance.now() - began) / 1_000).toFixed(0)} s, with at most ${Math.round(peak / 1_024)} MiB`;
    report(`a pass over ${guests.bookings.size} bookings`, { holds: sagas === guests.bookings.size, says });
    await sleep(DUE_AFTER_MS);
    await expire(hotel);
    for (const [when, bytes] of Object.entries({ before: full, after: await measure() })) {
      const { total, byTable } = growthOf(empty, bytes, sagas);
      console.log(`  a booking ${when} its expiry: ${total} bytes beside its room's (${byTable})`);
    }
  }
  report('ledger', await judgeLedger(hotel));
}

/** Lets the bookings of each release expire, and then starts that release again. The first two had no declared systems. */
export async function playReleases(bed: Bed): Promise<void> {
  const hotel = await installProject(bed, { example: 'hotel', name: 'upgraded' });
  declareRetention(hotel, '10s');
  for (const release of releases.slice(2)) {
    const checkout = await versionOf(release);
    const old = new Project(bed, release.version, { checkout });
    const before = await launch(old, 'embedded', { args: [`${checkout.root}/examples/hotel/system.ts`] });
    const guests = new Guests(await before.connect());
    await book(guests, 20);
    await before.stop();

    const after = await launch(hotel, 'embedded', { data: before.data });
    const client = await after.connect();
    const countExpired = () => askNumber(after.databaseUrl('bookings'), 'select count(*) from tombstones');
    await waitUntil('all bookings have expired', async () => (await countExpired()) === guests.bookings.size, {
      withinMs: 120_000,
      everyMs: 1_000,
    });
    report(`${release.version}: ledger`, await judgeLedger(hotel, guests.bookings.keys()));
    const { items } = await client.call<{ items: object[] }>('/bookings');
    const receipts = await askNumber(
      after.databaseUrl('rooms'),
      "select count(*) from levels where name ^@ 'receipt:'",
    );
    report(`${release.version}: what is left`, {
      holds: items.length + receipts === 0,
      says: `${items.length} rows, ${receipts} receipts`,
    });
    await after.stop();
    await before.close();
  }
}
