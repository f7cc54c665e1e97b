import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { STORED_FORMAT } from '@tradewind/chassis/postgres/fence.ts';
import { FORMAT } from '@tradewind/chassis/postgres/standard.ts';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { formatOf, newestFencedRelease } from '../../compat/harness/scope.ts';
import { describeFailures } from '../../test/bed/client.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { Guests } from '../../test/bed/guests.ts';
import { installProject, packTradewind } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import { readNumber } from '../../test/bed/settings.ts';
import { today, versionOf } from '../../test/bed/versions.ts';
import { seconds, setValues } from '../kind/cloudnative-pg/stage.ts';
import { nodePortOrigin } from '../kind/own-system/servers.ts';

// Deploys the hotel of the newest release with an earlier format to the kind cluster CLUSTER, and
// upgrades it from today's tarball under load.

const SERVICES = ['rooms', 'bookings'];
const VALUES = 'deploy/values.yaml';
const ENDS = `from events where envelope ->> 'type' ~ 'bookings.(confirmed|cancelled)'`;

await experiment(async (bed) => {
  const release = await versionOf(newestFencedRelease);
  const hotel = await installProject(bed, { name: 'lodge', example: 'hotel', version: release });
  setValues(hotel, {
    'rabbitmq.schedulers': 1,
    'gateway.service': { type: 'NodePort' },
    'bookings.replicas': 2,
    resilience: { enabled: true, services: { bookings: { canary: {} } } },
  });
  const values = hotel.read(VALUES);
  const system = await launch(hotel, 'kind');
  const { cluster } = system;
  const origin = await nodePortOrigin(cluster);
  const guests = new Guests(await system.connect({ origin: () => origin }));
  const ask = async (database: string, sql: string) =>
    Number(await kubectl(cluster, ['exec', 'postgres-0', '--', 'psql', '-U', 'postgres', '-At', database, '-c', sql]));
  const expectFormat = async (what: string, wanted: number) => {
    const formats = await Promise.all(SERVICES.map((each) => ask(each, `select ${STORED_FORMAT}`)));
    const says = `formats ${formats.join(', ')}, after ${guests.bookings.size} bookings`;
    report(what, { holds: formats.every((each) => each === wanted), says });
  };
  const deployInVain = async (wrong: Record<string, unknown>, says: RegExp) => {
    setValues(hotel, wrong);
    await assert.rejects(hotel.tradewind('deploy', '--timeout', '45s'), says);
    hotel.write(VALUES, values);
  };

  hotel.install(await packTradewind(hotel));
  hotel.copyExample('hotel', today.root);
  const stopLoad = startLoad({ perSecond: readNumber('LOAD', 3) }, guests.visit);
  await deployInVain({ 'rooms.migration.args': ['no-such-program'] }, /pre-upgrade hooks failed/);
  await expectFormat('a Job fails', formatOf(newestFencedRelease));
  await deployInVain(
    Object.fromEntries(SERVICES.map((each) => [`${each}.args`, ['no-such-program']])),
    /not ready: .*rooms-/,
  );
  await expectFormat('the new pods never start', formatOf(newestFencedRelease));

  const beganAt = new Date().toISOString();
  await system.deploy();
  await kubectl(cluster, ['rollout', 'status', '--timeout=120s', 'deployment/bookings']);
  await expectFormat('the rollout', FORMAT);
  const released = await kubectl(cluster, ['get', 'resilientservice/bookings', '--output=json']);
  report('the canary', { holds: released.includes('in another format'), says: 'is skipped' });

  await sleep(20_000); // The old pods drain meanwhile.
  const rolledAt = new Date().toISOString();
  await kubectl(cluster, ['rollout', 'undo', 'deployment/rooms', '--to-revision=1']);
  await assert.rejects(kubectl(cluster, ['rollout', 'status', '--timeout=45s', 'deployment/rooms']));
  await expectFormat(`a pod of ${release.name} starts again, and never gets ready`, FORMAT);
  await kubectl(cluster, ['rollout', 'undo', 'deployment/rooms']);
  await sleep(5_000);
  const visits = await stopLoad();

  const { failures, retried } = guests.client;
  report('failed requests', { holds: failures.length === 0, says: describeFailures(failures) });
  report('ledger', await judgeLedger(hotel, guests.bookings.keys()));
  const dead = JSON.parse(await hotel.tradewind('dead-letters', 'list', '--json')) as unknown[];
  const parked = JSON.parse(await hotel.tradewind('parked', 'list', '--json')) as unknown[];
  report('dead letters and parked records', {
    holds: dead.length + parked.length === 0,
    says: `${dead.length} and ${parked.length}`,
  });
  const cancelled = await ask('bookings', `select count(*) ${ENDS} and envelope ->> 'type' ~ 'cancelled'`);
  const expired = visits.filter(({ stay }) => stay.card === 'expired').length;
  report('cancelled', { holds: cancelled === expired, says: `${cancelled}, and ${expired} had an expired card` });
  const gaps = `select at, extract(epoch from at - lag(at) over (order by at)) as gap ${ENDS}`;
  const pauseIn = async (from: string, to: string) =>
    seconds(
      1_000 * (await ask('bookings', `select max(gap) from (${gaps}) as gaps where at between '${from}' and '${to}'`)),
    );
  console.log(
    `In the rollout, no saga ended for ${await pauseIn(beganAt, rolledAt)}; afterwards, for ${await pauseIn(rolledAt, 'now')}.`,
  );
  console.log(`${retried.length} requests were sent again.`);
});
