import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensureNamespace } from '@tradewind/deploy/rollout/cluster.ts';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { installProject } from '../../../test/bed/install.ts';
import { podsByUid, replacedSince } from '../harness/pods.ts';
import { removeNamespace } from '../harness/remove-namespace.ts';
import { checkLedger, untilAnswered, type Stage } from '../own-system/scenes.ts';
import { administer, backupValues, createBucketSecret, setValues, untilHealthy } from './stage.ts';

export async function sealNames({ system, cluster, hotel, client }: Stage): Promise<string> {
  cpSync(new URL('guests.ts.txt', import.meta.url), hotel.path('guests.ts'));
  hotel.write('system.ts', hotel.read('system.ts').replace("'./rooms.ts'", "$&, './guests.ts'"));
  setValues(hotel, { 'postgres.cloudNativePG.clusters.personal-keys.instances': 1 });
  await system.deploy();
  await untilAnswered(client, '/guests', /g1/, { guestId: 'g1', name: 'Ada' });
  assert.match(
    await administer(cluster, 'personal_keys', 'select subject from personal_keys;', 'personal-keys'),
    /^g1$/m,
  );
  assert.doesNotMatch(await administer(cluster, 'postgres', 'select datname from pg_database;'), /personal_keys/);
  return `the key is only in the cluster personal-keys; ${await checkLedger(hotel)}`;
}

/** Another team's release brings its role and its database, restores that, and leaves it behind when it is uninstalled. */
export async function addRelease({ cluster, hotel, client }: Stage): Promise<string> {
  const system = new URL('../own-system/loyalty.ts.txt', import.meta.url);
  const loyalty = await installProject(hotel.bed, { name: 'loyalty', system, env: hotel.env });
  loyalty.write('contracts.ts', hotel.read('contracts.ts'));
  setValues(loyalty, { 'global.postgres.cloudNativePG': true });
  const before = await podsByUid(cluster);
  await loyalty.tradewind('deploy');
  const to = new Date().toISOString();
  await untilAnswered(client, '/suites', /suite/, { roomId: 'suite' });
  await assert.rejects(hotel.tradewind('restore', 'loyalty', '--to', to), /belongs to another release/);
  await loyalty.tradewind('restore', 'loyalty', '--to', to);
  await untilAnswered(client, '/sagas/opening/suite', /confirmed/);
  assert.deepEqual(await replacedSince(cluster, before), []);
  const verdict = await checkLedger(loyalty, { acknowledged: ['suite'] });
  await loyalty.run(
    'helm',
    'uninstall',
    'loyalty',
    '--wait',
    `--kube-context=${cluster.context}`,
    `--namespace=${cluster.namespace}`,
  );
  assert.notEqual(await administer(cluster, 'loyalty', 'select count(*) from events;'), '0');
  return `loyalty was installed, restored and uninstalled, and no other pod was replaced; ${verdict}`;
}

/** Runs a hotel by `serve` in a namespace of its own. It gets its bucket later, and a restore takes a booking back. */
export async function serve({ cluster: { context }, hotel }: Stage): Promise<string> {
  const cluster = { context, namespace: 'inn' };
  const inn = await installProject(hotel.bed, {
    name: 'inn',
    example: 'hotel',
    env: { ...hotel.env, NAMESPACE: 'inn' },
  });
  const inPod = (...args: string[]) => kubectl(cluster, ['exec', 'deployment/serve', '--', 'tradewind', ...args]);
  const book = (id: string) => inPod('call', 'POST', '/bookings', `bookingId=${id}`, 'roomId=101', 'card=visa');
  setValues(inn, {
    runAs: { services: false, oneDatabase: true },
    'oneDatabase.replicas': 1,
    'global.postgres.cloudNativePG': true,
    'postgres.cloudNativePG.spec.instances': 2,
  });
  await ensureNamespace(cluster);
  await inn.tradewind('deploy');
  await createBucketSecret(cluster);
  setValues(inn, backupValues());
  await inn.tradewind('deploy');
  await untilHealthy(cluster);
  await book('kept');
  const to = await sleep(2_000).then(() => new Date().toISOString());
  await book('gone');
  await inn.tradewind('restore', '--all', '--to', to);
  await book('later');
  await inPod('ledger', 'check', '--wait', '60s');
  assert.deepEqual((await inPod('call', 'GET', '/bookings')).match(/kept|gone|later/g)?.sort(), ['kept', 'later']);
  await removeNamespace(cluster);
  return 'the database went back to the chosen time; the ledger holds';
}
