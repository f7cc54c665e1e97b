import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl, kubectlJson, kubectlLines, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { untilReady, type Pod } from './pods.ts';

const ROLE = 'tradewind.dev/role';
const PORT = 8080;
const ASK_EVERY_MS = 20;

/** A test server that answers with its pod's name. */
const SERVER = `
  process.on('SIGTERM', () => process.exit());
  require('node:http').createServer((_, response) => response.end(process.env.HOSTNAME)).listen(${PORT});
`;
/**
 * A test client that sends requests without waiting, each on a new connection, and prints when it was answered and by
 * whom.
 */
const CLIENT = `
  process.on('SIGTERM', () => process.exit());
  const ask = () => require('node:http')
    .get(process.argv[1], { agent: false, timeout: 500 }, async (answer) => {
      try { console.log(Date.now(), (await answer.setEncoding('utf8').toArray()).join('')); } catch {}
    })
    .on('timeout', function () { this.destroy(); })
    .on('error', () => undefined);
  setInterval(ask, ${ASK_EVERY_MS});
`;

interface Answer {
  /** When the answer came, in epoch ms. */
  at: number;
  /** The name of the pod that answered. */
  from: string;
}

/** A Deployment of small servers of which one is active, and a client that asks its Service all the time. */
export class ActivePassive {
  readonly answers: Answer[] = [];
  /** The most pods that had the active label at once, and the most addresses that the Service had at once. */
  readonly most = { labelled: 0, addresses: 0 };
  readonly #cluster: Cluster;
  readonly #name: string;
  readonly #closed = new AbortController();
  readonly #reading: Promise<void>[] = [];

  constructor(cluster: Cluster, name: string) {
    this.#cluster = cluster;
    this.#name = name;
  }

  /** Resolves when a pod is active, and answers. @param image with Node.js in it */
  async start(image: string): Promise<void> {
    const list = { apiVersion: 'v1', kind: 'List', items: manifests(this.#name, image) };
    await kubectl(this.#cluster, ['apply', '--filename', '-'], JSON.stringify(list));
    this.#read();
    await untilReady(this.#cluster, this.#name, { count: 3, withinMs: 120_000 });
    await this.untilAnswered(() => true);
  }

  /** Deletes the Deployment, its Service and its client. */
  async close(): Promise<void> {
    this.#closed.abort();
    await Promise.all(this.#reading);
    const kinds = 'resilientservice,deployment,service,pod';
    await kubectl(this.#cluster, [
      'delete',
      kinds,
      '--selector',
      `app.kubernetes.io/name=${this.#name}`,
      '--wait=false',
    ]);
    await kubectl(this.#cluster, ['delete', 'pod', `${this.#name}-client`, '--wait=false']);
  }

  /**
   * Returns the pod that has the active label.
   * @throws Error when there is none
   */
  async active(): Promise<Pod> {
    const selector = `app.kubernetes.io/name=${this.#name},${ROLE}=active`;
    const { items } = await kubectlJson<{ items: Pod[] }>(this.#cluster, ['get', 'pods', '--selector', selector]);
    if (!items[0]) throw new Error(`no pod of ${this.#name} is active`);
    return items[0];
  }

  /**
   * Resolves with the first answer for which `isWanted` is true.
   * @throws Error at the timeout
   */
  async untilAnswered(isWanted: (answer: Answer) => boolean, withinMs = 60_000): Promise<Answer> {
    for (const end = Date.now() + withinMs; Date.now() < end; await sleep(20)) {
      const found = this.answers.find(isWanted);
      if (found) return found;
    }
    throw new Error(`${this.#name} does not answer as expected within ${withinMs / 1_000} s`);
  }

  #read(): void {
    const labelled = new Set<string>();
    const ofService = `kubernetes.io/service-name=${this.#name}`;
    const pods = ['get', 'pods', '--selector', `app.kubernetes.io/name=${this.#name}`, '--label-columns', ROLE];
    this.#follow([...pods, '--watch', '--output-watch-events', '--no-headers'], (line) => {
      const [event, pod = ''] = line.split(/\s+/);
      if (event !== 'DELETED' && /\sactive$/.test(line.trim())) labelled.add(pod);
      else labelled.delete(pod);
      this.most.labelled = Math.max(this.most.labelled, labelled.size);
    });
    const addresses = 'jsonpath={.endpoints[*].addresses[*]}{"\\n"}';
    this.#follow(['get', 'endpointslices', '--selector', ofService, '--watch', '--output', addresses], (line) => {
      this.most.addresses = Math.max(this.most.addresses, line.split(' ').filter(Boolean).length);
    });
    this.#follow(['logs', '--follow', '--since=1s', `${this.#name}-client`], (line) => {
      const [at, from = ''] = line.split(' ');
      this.answers.push({ at: Number(at), from });
    });
  }

  #follow(command: string[], read: (line: string) => void): void {
    const follow = async () => {
      while (!this.#closed.signal.aborted) {
        for await (const line of kubectlLines(this.#cluster, command, this.#closed.signal)) read(line);
        await sleep(200);
      }
    };
    this.#reading.push(follow());
  }
}

function manifests(name: string, image: string): object[] {
  const labels = { 'app.kubernetes.io/name': name };
  const metadata = { name, labels };
  const container = {
    image,
    command: ['node', '-e'],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  };
  const pod = {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 10,
    securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: 'RuntimeDefault' } },
  };
  const httpGet = { path: '/', port: PORT };
  const server = {
    ...container,
    name: 'server',
    args: [SERVER],
    livenessProbe: { httpGet, periodSeconds: 30 },
    readinessProbe: { httpGet, periodSeconds: 1 },
    lifecycle: { preStop: { sleep: { seconds: 3 } } },
  };
  const template = { metadata: { labels }, spec: { ...pod, containers: [server] } };
  const client = { ...container, name: 'client', args: [CLIENT, `http://${name}:${PORT}`] };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { replicas: 3, selector: { matchLabels: labels }, template },
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { selector: { ...labels, [ROLE]: 'active' }, ports: [{ port: PORT }] },
    },
    {
      apiVersion: 'tradewind.dev/v1alpha1',
      kind: 'ResilientService',
      metadata,
      spec: { deployment: name, failover: {} },
    },
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: `${name}-client` }, spec: { ...pod, containers: [client] } },
  ];
}
