import { cpSync } from 'node:fs';
import path from 'node:path';
import { experiment } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import { readNumber } from '../../test/bed/settings.ts';
import { ROOT } from '../../test/bed/versions.ts';
import { failProgram, killSource } from '../kind/teams/faults.ts';
import { checkMonitoring, checkTrace, checkUpstream } from '../kind/teams/observed.ts';
import { checkLedgers, installBilling, upgradeBilling } from '../kind/teams/releases.ts';
import { restoreBilling } from '../kind/teams/restore.ts';
import { Senders } from '../kind/teams/senders.ts';

// Deploys the two projects of examples/parcels to the kind cluster CLUSTER, and plays releases and faults under load.

const perSecond = readNumber('LOAD', 2);
const global = { traces: { enabled: true } };
const VALUES = {
  shipping: {
    global,
    rabbitmq: { schedulers: 1 },
    resilience: { enabled: true },
    'tradewind-operator': {
      replicas: 1,
      leaseSeconds: 15,
      signalsEveryMs: 1_000,
      resources: { requests: { cpu: '100m' } },
    },
    // The first parcel must outwait the build of billing's image.
    shipping: { settings: { STEP_TIMEOUT_MS: 120_000 } },
  },
  billing: {
    global,
    kafka: { partitions: 2 },
    billing: { scaledElsewhere: true },
    resilience: {
      enabled: true,
      services: {
        billing: {
          minReplicas: 2,
          maxReplicas: 2,
          signals: [{ queueDepth: { queue: 'billing.charge', perReplica: 10 } }],
        },
      },
    },
  },
};

await experiment(async (bed) => {
  const install = async (name: keyof typeof VALUES, env?: NodeJS.ProcessEnv) => {
    const project = await installProject(bed, { name, env });
    cpSync(path.join(ROOT, 'examples/parcels', name), project.folder, { recursive: true });
    project.write('deploy/values.yaml', JSON.stringify(VALUES[name]));
    return project;
  };
  const shipping = await install('shipping');
  const system = await launch(shipping, 'kind');
  const [billing, client] = [await install('billing', shipping.env), await system.connect()];
  const stage = { system, cluster: system.cluster, shipping, billing, client, senders: new Senders(client) };
  await installBilling(stage);
  const stopLoad = startLoad({ perSecond }, stage.senders.visit);
  for (const play of [restoreBilling, upgradeBilling, failProgram, killSource, checkTrace, checkUpstream])
    await play(stage);
  await stopLoad();
  await checkLedgers(stage);
  await checkMonitoring(stage);
});
