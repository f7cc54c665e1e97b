import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensureNamespace } from '@tradewind/deploy/rollout/cluster.ts';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import type { Rehearsal } from '@tradewind/kubernetes/postgres/rehearse.ts';
import { CLUSTERS, readClusters } from '@tradewind/kubernetes/postgres/resources.ts';
import type { RestoredDatabase } from '@tradewind/kubernetes/postgres/restore.ts';
import type { SystemReport } from '@tradewind/upkeep/recovery/system/report.ts';
import type { Booking } from '../../../test/bed/guests.ts';
import { PodProcess, podsByUid, podsOf, replacedSince } from '../harness/pods.ts';
import { removeNamespace } from '../harness/remove-namespace.ts';
import { checkLedger, describeLoad, underLoad, untilAnswered, type Stage } from '../own-system/scenes.ts';
import { administer, seconds, setValues, untilHealthy } from './stage.ts';

const DROP_TABLES = `select 'drop table ' || string_agg(relid::regclass::text, ', ') || ' cascade' from pg_stat_user_tables \\gexec`;

/** Drops the tables of the rooms, and restores them as they were ten seconds before. */
export async function dropTables({ cluster, hotel, client }: Stage): Promise<string> {
  const before = await podsByUid(cluster);
  const load = await underLoad(client, async () => {
    const to = new Date().toISOString();
    await sleep(10_000);
    await administer(cluster, 'rooms', DROP_TABLES);
    const begun = performance.now();
    const printed = await hotel.tradewind('restore', 'rooms', '--to', to, '--json');
    return {
      ...(JSON.parse(printed) as { databases: RestoredDatabase[]; recovery: SystemReport }),
      ms: performance.now() - begun,
    };
  });
  const {
    databases: [rooms],
    recovery,
    ms,
  } = load.result;
  const ofOthers = load.failures.filter(({ request }) => request !== 'POST /rooms').map(({ status }) => status);
  const restarted = (await replacedSince(cluster, before)).filter((name) => name !== 'rooms');
  assert.deepEqual({ ofOthers, restarted, held: recovery.held }, { ofOthers: [], restarted: [], held: ['rooms'] });
  assert.equal(await administer(cluster, rooms?.replaced ?? '', 'select current_database();'), rooms?.replaced);
  const events = `${rooms?.events} events came from the bucket, and ${recovery.databases[0]?.recovered.events} from the log`;
  return `in ${seconds(ms)}, ${events}; ${describeLoad(load)}, and only the rooms failed; ${await checkLedger(hotel, load)}`;
}

export async function restoreAll({ hotel, client }: Stage): Promise<string> {
  const load = await underLoad(client, () => hotel.tradewind('restore', '--all', '--to', '1s', '--json'));
  const { databases } = JSON.parse(load.result) as { databases: RestoredDatabase[] };
  return `${databases.map(({ database }) => database).join(', ')}; ${describeLoad(load)}; ${await checkLedger(hotel, load)}`;
}

export async function rehearse({ cluster, hotel, client }: Stage): Promise<string> {
  await hotel.tradewind('backup');
  assert.match(await hotel.tradewind('status'), /database +3\/3 +\d+ (s|min) ago/);
  const load = await underLoad(client, () => hotel.tradewind('restore', '--rehearse', '--json'));
  const found = JSON.parse(load.result) as Rehearsal & { seconds: number };
  assert.deepEqual(load.failures, []);
  assert.doesNotMatch(await kubectl(cluster, ['get', 'pods,persistentvolumeclaims']), /scratch/);
  return `${found.databases.length} databases in ${found.seconds} s; ${describeLoad(load)}; ${await checkLedger(hotel, load)}`;
}

/** Deletes the namespace with all its volumes, and follows the manual. */
export async function loseVolumes({ cluster, hotel, client }: Stage): Promise<string> {
  const secrets = await kubectl(cluster, [
    'get',
    'secret',
    '--selector=app.kubernetes.io/part-of=tradewind',
    '--output=yaml',
  ]);
  const generations = Object.fromEntries((await readClusters(cluster)).map(({ name }) => [name, 2]));
  const load = await underLoad(client, async () => {
    await sleep(75_000);
    // An instance that shuts down would archive its last WAL, which one with a lost volume cannot.
    const instances = await Promise.all((await podsOf(cluster, 'postgresql')).map((pod) => PodProcess.of(pod)));
    await Promise.all(instances.map((each) => each.signal('STOP')));
    return instances;
  });
  await kubectl(cluster, ['delete', 'secret', 'bucket']);
  await removeNamespace(cluster);
  await kubectl(cluster, ['delete', 'pods', '--selector=cnpg.io/cluster', '--wait=false']);
  await Promise.all(load.result.map((each) => each.signal('KILL')));
  await kubectl(cluster, ['wait', '--for=delete', `namespace/${cluster.namespace}`, '--timeout=10m']);

  const begun = performance.now();
  await ensureNamespace(cluster);
  await kubectl(cluster, ['create', '--filename', '-'], secrets);
  setValues(hotel, { 'postgres.backups.generations': generations });
  await hotel.tradewind('deploy', '--no-wait');
  await kubectl(cluster, [
    'wait',
    `${CLUSTERS},kafkatopics,kafkausers`,
    '--all',
    '--for=condition=Ready',
    '--timeout=10m',
  ]);
  await hotel.judge('recover');
  await untilAnswered(client, '/bookings/b1', /"confirmed"/);
  const ms = performance.now() - begun;
  await untilHealthy(cluster);
  const lost = await findLost(client, load.accepted);
  const after = await underLoad(client, () => sleep(5_000));
  const kept = load.accepted.filter((each) => !lost.includes(each)).map(({ stay }) => stay.bookingId);
  const lostMs = lost[0] ? load.accepted.at(-1)!.at - lost[0].at : 0;
  assert.notEqual(kept.length, 0);
  const verdict = await checkLedger(hotel, { acknowledged: [...kept, ...after.acknowledged] });
  return `back in ${seconds(ms)}; ${lost.length} of ${load.accepted.length} bookings are lost, those of the last ${seconds(lostMs)}; ${verdict}`;
}

async function findLost(client: Stage['client'], bookings: Booking[]): Promise<Booking[]> {
  const lost: Booking[] = [];
  for (const each of bookings)
    if ((await client.send(`/sagas/booking/${each.stay.bookingId}`)).status === 404) lost.push(each);
  return lost;
}
