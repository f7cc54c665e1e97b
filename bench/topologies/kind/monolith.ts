import path from 'node:path';
import { RetryingClient } from '@tradewind/client/client.ts';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { expectStatus } from '@tradewind/shop/demo/register.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { loadImages } from '../../../e2e/kind/harness/images.ts';
import { build } from './images.ts';
import { forwardPort, openPatientClient, type Installation, type Shop } from './installation.ts';
import { Workload } from './workload.ts';

export const MONOLITH = 'monolith';
export const MONOLITH_DOCKERFILE = path.join(import.meta.dirname, 'Dockerfile');
/** The monolith's CPU request. It is small, so that the pod fits on a node of two cores beside the services. */
export const MONOLITH_MILLICORES = 100;
const NAMESPACE = 'tradewind-monolith';
/** Checks the ledger with the ids on standard input. The exit codes 1 and 3 come with a result. */
const CHECK_LEDGER =
  'cat >/tmp/ids; node services/shop/cli.ts ledger check --wait 60s --json --acknowledged /tmp/ids || [ $? -ne 2 ]';

export interface Monolith extends Shop {
  cluster: Cluster;
  workload: Workload;
}

/**
 * Starts the shop in one pod, without data, in a namespace that is deleted at the end of the experiment.
 * @param context the folder with the source
 */
export async function startMonolith(installation: Installation, context: string): Promise<Monolith> {
  const { run, undo, signal, say } = installation;
  const cluster = { ...installation.cluster, namespace: NAMESPACE };
  const image = `tradewind/${MONOLITH}:${run}`;
  say('building and starting the monolith');
  await build(installation, { image, dockerfile: MONOLITH_DOCKERFILE, context });
  await loadImages(cluster, [image]);
  const remove = async () => void (await kubectl(cluster, ['delete', 'namespace', NAMESPACE, '--ignore-not-found']));
  await remove();
  undo.defer(remove);
  await kubectl(cluster, ['create', 'namespace', NAMESPACE]);
  await kubectl(
    cluster,
    ['create', '--filename', '-'],
    JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects(image) }),
  );
  const workload = new Workload(cluster, MONOLITH, signal);
  await workload.untilRolledOut();
  const origin = await forwardPort(cluster, MONOLITH, undo);
  const issued = await fetchToken(origin).catch(async (cause: unknown) => {
    const log = await kubectl(cluster, ['logs', `deployment/${MONOLITH}`, '--tail=20']).catch(String);
    throw new Error(`The monolith does not answer. Its log ends with: ${log}`, { cause });
  });
  const token = () => Promise.resolve(issued);
  const exec = ['exec', '--stdin', `deployment/${MONOLITH}`, '--', 'sh', '-c', CHECK_LEDGER];
  return {
    cluster,
    workload,
    origin,
    token,
    client: openPatientClient({ origin, token }, undo),
    checkLedger: async (ids) => JSON.parse(await kubectl(cluster, exec, `${ids.join('\n')}\n`)) as CheckResult,
  };
}

/** Waits until the monolith serves, and takes the token of its console, which is valid for an hour. */
async function fetchToken(origin: Shop['origin']): Promise<string> {
  const client = new RetryingClient({ origin, token: () => Promise.resolve(''), retryWindowMs: 120_000 });
  const reply = await client.send({ method: 'GET', path: '/console/api/session' }).finally(() => client.close());
  expectStatus(reply, [200]);
  return (reply.body as { token: string }).token;
}

/**
 * Builds the monolith's objects. It has no probes, since it listens on loopback, where only a port-forward reaches it.
 * Its old pod ends before the new one starts, since a data folder takes one process at a time.
 */
function objects(image: string): object[] {
  const metadata = { name: MONOLITH };
  const labels = { 'app.kubernetes.io/name': MONOLITH };
  const container = {
    name: MONOLITH,
    image,
    imagePullPolicy: 'IfNotPresent',
    env: [{ name: 'CONSOLE_ACCESS', value: 'open' }],
    resources: { requests: { cpu: `${MONOLITH_MILLICORES}m`, memory: '512Mi' } },
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const pod = {
    enableServiceLinks: false,
    containers: [container],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: MONOLITH } }],
  };
  return [
    {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata,
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '2Gi' } } },
    },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 8080 }] } },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: {
        strategy: { type: 'Recreate' },
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: pod },
      },
    },
  ];
}
