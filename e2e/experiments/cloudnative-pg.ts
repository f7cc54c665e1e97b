import { ensureNamespace } from '@tradewind/deploy/rollout/cluster.ts';
import { releases } from '../../compat/releases.ts';
import { experiment } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { readParts, refuse } from '../../test/bed/settings.ts';
import { KindSystem } from '../../test/bed/topologies/kind.ts';
import { today, versionOf } from '../../test/bed/versions.ts';
import { ON_ALL_NODES } from '../kind/cloudnative-pg/moves.ts';
import { scenes } from '../kind/cloudnative-pg/scenes.ts';
import { backupValues, createBucketSecret, setValues, untilHealthy } from '../kind/cloudnative-pg/stage.ts';
import { untilAnswered } from '../kind/own-system/scenes.ts';
import { nodePortOrigin } from '../kind/own-system/servers.ts';

// Deploys the hotel from the tarball to the kind cluster CLUSTER, and plays the scenes of kind/cloudnative-pg.

const chosen = readParts(Object.keys(scenes));
const isMoved = chosen.includes('moved');
for (const name of ['S3_ENDPOINT', 'S3_ACCESS_KEY', 'S3_SECRET_KEY'])
  if (!process.env[name]) refuse(`Set ${name}: e2e/kind/cloudnative-pg/README.md says how to start an S3 server.`);

await experiment(async (bed) => {
  const version = isMoved ? await versionOf(releases.at(-1)!) : today;
  const hotel = await installProject(bed, { name: 'resort', example: 'hotel', version });
  setValues(hotel, { 'rabbitmq.schedulers': 1, 'gateway.service': { type: 'NodePort', nodePort: 30_087 } });
  if (!isMoved) setValues(hotel, { 'global.postgres.cloudNativePG': true, ...backupValues(), ...ON_ALL_NODES });
  const system = new KindSystem(hotel, {});
  const { cluster } = system;
  await ensureNamespace(cluster);
  await createBucketSecret(cluster);
  await system.start();
  const origin = await nodePortOrigin(cluster);
  const client = await system.connect({ retryForMs: 0, origin: () => origin });
  await untilAnswered(client, '/rooms', /101/, { roomId: '101' });
  await untilAnswered(client, '/bookings', /b1/, { bookingId: 'b1', roomId: '101', card: 'visa' });
  for (const name of chosen) {
    if (name !== 'moved') await untilHealthy(cluster);
    const seen = await scenes[name]!({ system, cluster, hotel, client });
    console.log(`ok ${name}, at ${Math.round(process.uptime())} s: ${seen}`);
  }
});
