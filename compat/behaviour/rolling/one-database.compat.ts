import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { Bed } from '../../../test/bed/bed.ts';
import { Guests } from '../../../test/bed/guests.ts';
import { launch } from '../../../test/bed/launch.ts';
import { startLoad } from '../../../test/bed/load.ts';
import { Project } from '../../../test/bed/project.ts';
import { today, versionOf, type Version } from '../../../test/bed/versions.ts';
import { sql } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { releases } from '../../releases.ts';
import { say } from '../harness/progress.ts';

const GUESTS = 8;
const BOOKINGS_A_PHASE = 150;

const release = await versionOf(releases.at(-1)!);
const bed = new Bed('serve');
afterAll(() => bed.close());

const hotelOf = (checkout: Version, env: NodeJS.ProcessEnv) =>
  new Project(bed, path.join(checkout.root, 'examples/hotel'), { checkout, env });

test(`the hotel runs on ${release.name} and today's side by side under \`serve\`, and each takes over from the other`, async () => {
  // The release shares no commits at first, so that answers of both kinds pass between the versions.
  const released = hotelOf(release, { RATE_PER_SECOND: '10000', SHARED_COMMITS: 'off' });
  const system = await launch(released, 'serve');
  const current = hotelOf(today, { ...released.env, SHARED_COMMITS: 'on' });
  const count = async (rows: string) => (await sql(released.env.DATABASE_URL, `select from ${rows}`)).length;
  const guests = new Guests(await system.connect());
  const stopLoad = startLoad({ inFlight: GUESTS }, guests.visit);
  const phase = async (what: string, change: () => Promise<unknown>) => {
    say(what);
    await change();
    const until = guests.bookings.size + BOOKINGS_A_PHASE;
    await waitUntil('the bookings go on', () => guests.bookings.size >= until);
  };
  await phase("Today's process joins", () => system.add(current));
  const [ofRelease, ofToday] = [system.processes[0]!, system.processes[1]!];
  await phase("Today's process is killed", () => ofToday.stop('SIGKILL'));
  await phase("Today's process joins again", () => ofToday.start());
  await phase(`${release.name} is killed`, () => ofRelease.stop('SIGKILL'));
  await phase(`${release.name} joins again`, () => system.add(released.with({ SHARED_COMMITS: 'on' })));
  await phase("Today's process is stopped", () => ofToday.stop('SIGTERM'));
  await stopLoad();

  expect(guests.client.failures).toEqual([]);
  for (const hotel of [released, current]) await hotel.tradewind('ledger', 'check', '--wait', '120s');
  const ended = `tradewind_bookings.events where envelope ->> 'type' ~ 'bookings.(confirmed|cancelled)'`;
  expect(await count(ended)).toBe(guests.bookings.size);
  const held = `tradewind_rooms.events where envelope ->> 'type' ~ 'held' and envelope ->> 'taken' is`;
  expect(Math.min(...(await Promise.all([`${held} null`, `${held} not null`].map(count))).map(Number))).toBeGreaterThan(
    50,
  );
}, 600_000);
