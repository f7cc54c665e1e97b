import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { readFormat } from '@tradewind/chassis/postgres/fence.ts';
import { FORMAT } from '@tradewind/chassis/postgres/standard.ts';
import { Bed } from '../../test/bed/bed.ts';
import { Guests } from '../../test/bed/guests.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import { Project } from '../../test/bed/project.ts';
import type { ServedSystem } from '../../test/bed/topologies/serve.ts';
import { today, versionOf, type Version } from '../../test/bed/versions.ts';
import { sql, withClient } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { say } from '../harness/progress.ts';
import { formatOf, rolloutRelease } from '../harness/scope.ts';
import { killHalfway } from './failing-job.ts';
import { sayPause } from './figures.ts';

const BOOKINGS_A_PHASE = 40;

const release = await versionOf(rolloutRelease);
const format = formatOf(rolloutRelease);
const bed = new Bed('serve');
afterAll(() => bed.close());

const hotelOf = (checkout: Version, env: NodeJS.ProcessEnv = {}) =>
  new Project(bed, path.join(checkout.root, 'examples/hotel'), { checkout, env });

test(`the hotel under \`serve\` is upgraded from ${release.name} under load, after a migration and a start have failed`, async () => {
  const released = hotelOf(release);
  const system = await launch(released, 'serve', { processes: 2 });
  const current = hotelOf(today, released.env);
  const formats = () =>
    Promise.all(['brokers', 'rooms', 'bookings'].map((name) => withClient(system.databaseUrl(name), readFormat)));
  const guests = new Guests(await system.connect());
  const stopLoad = startLoad({ perSecond: 15 }, guests.visit);
  const phase = async (what: string, change: () => Promise<unknown>) => {
    say(what);
    await change();
    const until = guests.bookings.size + BOOKINGS_A_PHASE;
    await waitUntil('the bookings go on', () => guests.bookings.size >= until);
  };

  await phase('A migration is killed halfway', () =>
    killHalfway(system.databaseUrl('bookings'), () => current.start('serve', '--migrate-only')),
  );
  await phase('The migration runs to its end', () => current.tradewind('serve', '--migrate-only'));
  await phase("Today's commands look at the system", async () => {
    await current.tradewind('status');
    await current.tradewind('dead-letters', 'list');
    await current.tradewind('ledger', 'check', '--allow-in-flight');
  });
  await phase("Today's process cannot start, since its port is taken", async () => {
    const refused = await current.with({ PORT: String(system.processes[0]?.port) }).start('serve').ended;
    expect(refused).toMatchObject({ code: 2, err: expect.stringMatching(/is in use|another program listens/) });
  });
  await phase(`A process of ${release.name} restarts`, () => system.kill('', 0));
  expect(await formats()).toEqual([format, format, format]);

  const beganAt = new Date();
  await phase('The rollout', () => system.roll(current));
  expect(await formats()).toEqual([FORMAT, FORMAT, FORMAT]);
  if (format < FORMAT) await phase(`A process of ${release.name} starts again`, () => expectRefusal(released));
  else await phase(`A rollback to ${release.name}`, () => system.roll(released));
  const visits = await stopLoad();

  expect(guests.client.failures).toEqual([]);
  const verdict = await current.checkLedger(guests.bookings.keys());
  expect(verdict).toMatchObject({ holds: true, inFlight: 0, parkedRecords: [] });
  expect(JSON.parse(await current.tradewind('dead-letters', 'list', '--json'))).toEqual([]);
  const count = async (outcome: string) =>
    (await sql(system.databaseUrl('bookings'), `select from events where envelope ->> 'type' ~ 'bookings.${outcome}'`))
      .length;
  const expired = visits.filter(({ stay }) => stay.card === 'expired').length;
  expect([await count('confirmed'), await count('cancelled')]).toEqual([visits.length - expired, expired]);
  say(`${visits.length} bookings; only the ${expired} with an expired card were cancelled`);
  const waits = guests.client.retried.filter(({ at }) => performance.timeOrigin + at > beganAt.getTime());
  say(
    `${waits.length} requests were sent again during the rollout, after up to ${Math.max(0, ...waits.map(({ at, sentAt }) => Math.round(at - sentAt)))} ms`,
  );
  await sayPause(system.databaseUrl('bookings'), beganAt);
  if (format < FORMAT) await expectRollbackToBeRefused(system, released);
}, 600_000);

async function expectRefusal(released: Project): Promise<void> {
  expect(await released.with({ PORT: '0' }).start('serve').ended).toMatchObject({
    code: 2,
    err: expect.stringContaining(`has the format ${FORMAT}, and this release of Tradewind writes ${format}`),
  });
}

async function expectRollbackToBeRefused(system: ServedSystem, released: Project): Promise<void> {
  say(`A rollback to ${release.name} is refused`);
  await Promise.all(system.processes.map((each) => each.stop()));
  await expectRefusal(released);
}
