import { kubectl, kubectlJson, kubectlLines, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { isReady, readyPodOf, type Pod } from './pods.ts';

export const WEB = 'web';
const CLIENT = 'client';
const labels = { 'app.kubernetes.io/name': WEB, 'app.kubernetes.io/component': 'service' };

/** A small HTTP server of several pods, spread over the nodes, as its users' own Deployments are. */
const SERVER = `require('node:http').createServer((_, response) => response.end('well')).listen(8080)`;

/**
 * A test client that sends requests, each on its own connection, and retries a failed one once. It prints how many it
 * sent, how many it retried, and how many still failed.
 */
const ASK = `
  const http = require('node:http');
  const counts = { requests: 0, again: 0, failed: 0 };
  require('node:dns').lookup('${WEB}', (_, host) => {
    const ask = () => new Promise((resolve, reject) => {
      const options = { host, port: 8080, agent: false, signal: AbortSignal.timeout(1000) };
      http.get(options, (answer) => answer.resume().on('end', resolve)).on('error', reject);
    });
    const askAgain = () => { counts.again += 1; return ask(); };
    setInterval(() => { counts.requests += 1; ask().catch(askAgain).catch(() => { counts.failed += 1; }); }, 50);
    setInterval(() => console.log(JSON.stringify(counts)), 200);
  });
`;

export interface Counts {
  requests: number;
  again: number;
  failed: number;
}

/** Builds a container that runs a Node.js program. */
const container = (image: string, name: string, program: string) => ({
  name,
  image,
  imagePullPolicy: 'IfNotPresent',
  command: ['node', '-e', program],
  resources: { requests: { cpu: '10m', memory: '64Mi' }, limits: { memory: '128Mi' } },
});

/**
 * Starts the server with its client, and resolves when both run.
 * @param changes fields of the server's container that differ
 */
export async function startWeb(cluster: Cluster, image: string, replicas: number, changes = {}): Promise<void> {
  const httpGet = { path: '/', port: 8080 };
  const server = {
    ...container(image, WEB, SERVER),
    livenessProbe: { httpGet },
    // The threshold is high, so that our Kubernetes operator, and not the kubelet, takes pods out of the Service.
    readinessProbe: { httpGet, periodSeconds: 1, failureThreshold: 20 },
    lifecycle: { preStop: { sleep: { seconds: 1 } } },
    ...changes,
  };
  const items = [
    { apiVersion: 'v1', kind: 'Service', metadata: { name: WEB }, spec: { selector: labels, ports: [{ port: 8080 }] } },
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: WEB },
      spec: {
        podSelector: { matchLabels: { 'app.kubernetes.io/name': WEB } },
        policyTypes: ['Ingress'],
        ingress: [{ ports: [{ port: 8080 }] }],
      },
    },
    deployment(labels, { replicas, container: server }),
    deployment(
      { ...labels, 'app.kubernetes.io/name': CLIENT },
      { replicas: 1, container: container(image, CLIENT, ASK) },
    ),
  ];
  await kubectl(cluster, ['apply', '--filename', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  for (const name of [WEB, CLIENT])
    await kubectl(cluster, ['rollout', 'status', `deployment/${name}`, '--timeout=120s']);
}

/** Builds a Deployment whose pods are spread over the nodes. */
function deployment(
  matchLabels: typeof labels,
  { replicas, container }: { replicas: number; container: { name: string } },
): object {
  const spread = { topologyKey: 'kubernetes.io/hostname', maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway' };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: container.name },
    spec: {
      replicas,
      selector: { matchLabels },
      strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
      template: {
        metadata: { labels: matchLabels },
        spec: {
          terminationGracePeriodSeconds: 2,
          topologySpreadConstraints: [{ ...spread, labelSelector: { matchLabels } }],
          containers: [container],
        },
      },
    },
  };
}

export async function readCounts(cluster: Cluster): Promise<Counts> {
  return JSON.parse(await kubectl(cluster, ['logs', `deployment/${CLIENT}`, '--tail=1'])) as Counts;
}

/** Returns the node on which the web server's client runs. */
export async function clientNode(cluster: Cluster): Promise<string | undefined> {
  return (await readyPodOf(cluster, CLIENT)).spec.nodeName;
}

/** Returns ready pods that the Deployment counts as its own. */
export async function webPods(cluster: Cluster): Promise<Pod[]> {
  const selector = [...Object.entries(labels).map(([key, value]) => `${key}=${value}`), '!tradewind.dev/taken-out'];
  const pods = ['get', 'pods', '--selector', selector.join(',')];
  const { items } = await kubectlJson<{ items: Pod[] }>(cluster, pods);
  return items.filter((pod) => isReady(pod) && pod.metadata.deletionTimestamp === undefined);
}

/** Watches the ready endpoints of the Service, as its clients learn of them. */
export class Endpoints {
  readonly #over = new AbortController();
  readonly #seen: { at: number; pods: string[] }[] = [];
  readonly #running: Promise<void>;

  constructor(cluster: Cluster, service = WEB) {
    this.#running = this.#follow(cluster, service);
  }

  /**
   * Waits until the endpoints meet a condition.
   * @returns when they did, in epoch ms.
   * @throws Error when it takes too long
   */
  async when(what: string, holds: (pods: string[]) => boolean): Promise<number> {
    const now = () => this.#seen.at(-1);
    await waitUntil(what, () => holds(now()?.pods ?? []), { everyMs: 20 });
    return now()?.at ?? 0;
  }

  /** Returns the smallest number of endpoints since a given time. */
  fewestSince(time: number): number {
    return Math.min(...this.#seen.filter(({ at }) => at >= time).map(({ pods }) => pods.length));
  }

  async close(): Promise<void> {
    this.#over.abort();
    await this.#running;
  }

  async #follow(cluster: Cluster, service: string): Promise<void> {
    const names = 'jsonpath={range .endpoints[?(@.conditions.ready==true)]}{.targetRef.name} {end}{"\\n"}';
    const watch = [
      'get',
      'endpointslices',
      '--selector',
      `kubernetes.io/service-name=${service}`,
      '--watch',
      '--output',
      names,
    ];
    while (!this.#over.signal.aborted)
      // The watch is reopened, since the API server ends one now and then.
      for await (const line of kubectlLines(cluster, watch, this.#over.signal))
        this.#seen.push({ at: Date.now(), pods: line.split(' ').filter(Boolean) });
  }
}
