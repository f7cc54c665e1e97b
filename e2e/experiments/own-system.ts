import { experiment } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { readParts } from '../../test/bed/settings.ts';
import { scenes, untilAnswered } from '../kind/own-system/scenes.ts';

// Deploys the hotel from the tarball to the kind cluster CLUSTER, and plays the scenes of kind/own-system.

const chosen = readParts(Object.keys(scenes));
const tell = (name: string, seen: string) => console.log(`ok ${name}, at ${Math.round(process.uptime())} s: ${seen}`);

await experiment(async (bed) => {
  const hotel = await installProject(bed, { example: 'hotel' });
  hotel.write(
    'deploy/values.yaml',
    'kafka: { partitions: 12 }\nrabbitmq: { schedulers: 1 }\ngateway: { service: { type: NodePort } }\n',
  );
  const system = await launch(hotel, 'kind');
  await hotel.tradewind('call', 'POST', '/rooms', 'roomId=101');
  await hotel.tradewind('call', 'POST', '/bookings', 'bookingId=b1', 'roomId=101', 'card=visa');
  const client = await system.connect({ retryForMs: 0 });
  await untilAnswered(client, '/bookings/b1', /"confirmed"/);
  tell('deployed', 'three commands led to a confirmed booking');
  for (const name of chosen) tell(name, await scenes[name]!({ system, cluster: system.cluster, hotel, client }));
});
