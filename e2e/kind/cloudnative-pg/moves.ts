import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { Guests } from '../../../test/bed/guests.ts';
import { packTradewind } from '../../../test/bed/install.ts';
import { checkLedger, describeLoad, underLoad, untilAnswered, type Stage } from '../own-system/scenes.ts';
import { longestPause } from './failover.ts';
import { backupValues, seconds, setValues, untilHealthy } from './stage.ts';

/** The instances may use kind's control plane, so that each of three has a node. */
export const ON_ALL_NODES = {
  'postgres.cloudNativePG.clusters.database.affinity.tolerations': [
    { key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' },
  ],
};

/** Upgrades the hotel of an earlier release, and moves it to CloudNativePG. Ten sagas wait for the stopped rooms all the while. */
export async function moveFromPod(stage: Stage): Promise<string> {
  const { system, cluster, hotel, client } = stage;
  const guests = new Guests(client);
  const rooms = await Promise.all(Array.from({ length: 10 }, () => guests.addRoom()));
  await kubectl(cluster, ['scale', 'deployment/rooms', '--replicas=0']);
  await kubectl(cluster, ['wait', '--for=delete', 'pod', '--selector=app.kubernetes.io/name=rooms', '--timeout=120s']);
  for (const room of rooms) assert.ok((await guests.book(room)).ok);
  hotel.install(await packTradewind(hotel));
  hotel.copyExample('hotel');
  setValues(hotel, {
    'rooms.replicas': 0,
    'global.postgres.next': { cloudNativePG: true },
    ...backupValues(),
    ...ON_ALL_NODES,
  });
  await system.deploy();
  await untilHealthy(cluster);
  setValues(hotel, { 'rooms.replicas': 1, 'global.postgres': { cloudNativePG: true } });
  await assert.rejects(system.deploy(), /would be empty in the cluster database/);
  for (const id of guests.bookings.keys()) await untilAnswered(client, `/bookings/${id}`, /"pending"/);
  const seen = await copyAndSwitch(stage);
  for (const id of guests.bookings.keys()) await untilAnswered(client, `/bookings/${id}`, /"confirmed"/);
  await kubectl(cluster, ['get', 'persistentvolumeclaim', 'data-postgres-0']);
  return `${guests.bookings.size} sagas of the earlier release are confirmed; ${seen}`;
}

/** Gives the bookings a cluster of their own, after a first copy that is undone. */
export async function moveToOwnCluster(stage: Stage): Promise<string> {
  const { system, cluster, hotel, client } = stage;
  setValues(hotel, {
    'global.postgres.next.ownClusters': ['bookings'],
    'postgres.cloudNativePG.clusters.database-bookings.instances': 1,
  });
  await system.deploy();
  await untilHealthy(cluster);
  await hotel.tradewind('cluster', 'copy-databases');
  await hotel.tradewind('cluster', 'copy-databases', '--undo');
  await untilAnswered(client, '/bookings', /undone/, { bookingId: 'undone', roomId: '101', card: 'visa' });
  setValues(hotel, { 'global.postgres': { cloudNativePG: true, ownClusters: ['bookings'] } });
  await assert.rejects(system.deploy(), /would be empty in the cluster database-bookings/);
  return copyAndSwitch(stage);
}

async function copyAndSwitch({ system, hotel, client }: Stage): Promise<string> {
  const load = await underLoad(client, async () => {
    await sleep(5_000);
    await hotel.tradewind('cluster', 'copy-databases');
    await system.deploy();
    await sleep(15_000);
  });
  const { from, until } = longestPause(load.accepted);
  return `no booking for ${seconds(until - from)}; ${describeLoad(load)}; ${await checkLedger(hotel, load)}`;
}
