import { ensureNamespace } from '@tradewind/deploy/rollout/cluster.ts';
import { experiment } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { readChoice, readParts, refuse } from '../../test/bed/settings.ts';
import { KindSystem } from '../../test/bed/topologies/kind.ts';
import { backupValues, createBucketSecret, setValues, untilHealthy } from '../kind/cloudnative-pg/stage.ts';
import { controlPlaneOf } from '../kind/harness/nodes.ts';
import { scenes } from '../kind/nodes/scenes.ts';
import { nodePortOrigin } from '../kind/own-system/servers.ts';

// Deploys the hotel from the tarball to the kind cluster CLUSTER, and drains and kills its workers: kind/nodes/README.md.

const CONTROL_PLANE = 'node-role.kubernetes.io/control-plane';
/** A server that is not tested has one pod on the control plane, which no scene touches. */
const spared = (server: string) => ({
  [`${server}.nodeSelector`]: { [CONTROL_PLANE]: '' },
  [`${server}.tolerations`]: [{ key: CONTROL_PLANE, operator: 'Exists' }],
});

const hasDatabases = readChoice('SERVERS', 'database', 'brokers') === 'database';
const hasBucket = hasDatabases && readChoice('BACKUPS', 'bucket', 'none') === 'bucket';
const playable = Object.keys(scenes).filter((name) => hasBucket || name !== 'bucket-hangs');
const chosen = readParts(hasDatabases ? playable : ['drained', 'killed']);
for (const name of hasBucket ? ['S3_ENDPOINT', 'S3_ACCESS_KEY', 'S3_SECRET_KEY'] : [])
  if (!process.env[name]) refuse(`Set ${name}: e2e/kind/cloudnative-pg/README.md says how to start an S3 server.`);

await experiment(async (bed) => {
  const hotel = await installProject(bed, { name: 'inn', example: 'hotel' });
  setValues(hotel, {
    ...Object.fromEntries(['gateway', 'rooms', 'bookings'].map((name) => [`${name}.replicas`, 2])),
    'gateway.service': { type: 'NodePort', nodePort: 30_088 },
    'global.monitoring.enabled': false,
    'rabbitmq.schedulers': 1,
    ...(hasBucket && backupValues()),
    ...(hasDatabases
      ? { 'global.postgres.cloudNativePG': true, ...spared('kafka'), ...spared('rabbitmq') }
      : {
          'rabbitmq.replicas': 3,
          'kafka.brokers': 3,
          'kafka.replication': 3,
          'kafka.minInSyncReplicas': 2,
          'global.kafka.sessionMs': 15_000,
          ...spared('postgres'),
        }),
  });
  const system = new KindSystem(hotel, {});
  const { cluster } = system;
  await ensureNamespace(cluster);
  if (hasBucket) await createBucketSecret(cluster);
  await system.start();
  if (hasBucket) await untilHealthy(cluster);
  const origin = await nodePortOrigin(cluster, await controlPlaneOf(cluster));
  const client = await system.connect({ retryForMs: 0, origin: () => origin, timeoutMs: 90_000, connections: null });
  for (const name of chosen) await scenes[name]!({ system, cluster, hotel, client });
});
