import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { runJob } from '@tradewind/kubernetes/job/run.ts';
import { checkLedgerInCluster } from '@tradewind/kubernetes/connect-with-kubectl.ts';
import { decodeStoredOrders, type StoredOrders } from '@tradewind/shop/load/attempts.ts';
import { RemoteLoad } from '@tradewind/shop/load/remote-load.ts';
import { e2eConfig } from '../../harness/config.ts';
import type { TestBed } from '../../harness/test-bed.ts';
import { workersOf } from './nodes.ts';
import type { Pod } from './pods.ts';

/** The platform that is installed in a kind cluster. Its load runs in the cluster too. */
export interface KindTestBed extends TestBed {
  cluster: Cluster;
}

/** How long clients wait for a connection and for an answer, in ms. */
export interface ClientTimeouts {
  connect: number;
  answer: number;
}

/** The timeouts for clients that quickly try another pod. */
const SHORT_TIMEOUTS: ClientTimeouts = { connect: 1_000, answer: 3_000 };

/** Timeouts that are longer than the gateway's own deadline for a request. */
export const LONG_TIMEOUTS: ClientTimeouts = { connect: 5_000, answer: 20_000 };

export interface KindTestBedOptions {
  /** A node that the load must not run on, since it will fail. */
  spare?: string;
  /** The clients' timeouts. Default: `SHORT_TIMEOUTS`. */
  timeouts?: ClientTimeouts;
  /** The rate of reads without retries, per second. Default: READS, or 20. */
  reads?: number;
  /** The pod of the gateway that clients use. Default: any, by its Service. */
  gateway?: Pod;
}

/**
 * Connects to the platform in the kind cluster.
 * @throws Error with one line for the user
 */
export async function openKindTestBed({
  spare,
  timeouts = SHORT_TIMEOUTS,
  reads = e2eConfig(process.env).reads,
  gateway,
}: KindTestBedOptions = {}): Promise<KindTestBed> {
  const cluster = resolveCluster('kind', process.env);
  const node = (await workersOf(cluster)).find((each) => each !== spare);
  if (node === undefined) throw new Error('the cluster has no worker for the load');
  const acknowledged: string[] = [];
  return {
    cluster,
    acknowledged,
    createLoad: (run, perSecond) =>
      new RemoteLoad(clusterLoad(cluster, { run, perSecond, reads, node, timeouts, gateway })),
    checkLedger: () => checkLedgerInCluster(cluster, acknowledged),
    findOrders: (run) => findOrdersIn(cluster, run),
    describePending: () => kubectl(cluster, ['get', 'pods', '--output', 'wide', '--no-headers']),
  };
}

/** Reads the stores in a Job, once everything has settled, to include late redeliveries that charge twice. */
async function findOrdersIn(cluster: Cluster, run: string): Promise<StoredOrders> {
  const lines: string[] = [];
  const code = await runJob(cluster, {
    cronJob: 'operator',
    args: ['services/shop/load/job/found.ts'],
    env: { RUN: run },
    onLine: (text) => lines.push(text),
  });
  if (code !== 0) throw new Error(lines.join('; '));
  return decodeStoredOrders(lines.join(''));
}

interface ClusterLoadOptions {
  run: string;
  perSecond: number;
  reads: number;
  node: string;
  timeouts: ClientTimeouts;
  gateway: Pod | undefined;
}

/**
 * Runs a load as a Job. A SIGTERM from within the pod ends the load; as PID 1, it gets that signal only because it has
 * a handler for it.
 */
function clusterLoad(
  cluster: Cluster,
  { run, perSecond, reads, node, timeouts: { connect, answer }, gateway }: ClusterLoadOptions,
): ConstructorParameters<typeof RemoteLoad>[0] {
  let pod: string | undefined;
  return {
    run: (line) =>
      runJob(cluster, {
        cronJob: 'operator',
        args: ['services/shop/load/job/main.ts'],
        env: {
          RUN: run,
          LOAD: String(perSecond),
          READS: String(reads),
          CONNECT_TIMEOUT_MS: String(connect),
          ANSWER_TIMEOUT_MS: String(answer),
          ...(gateway && { GATEWAY_URL: `http://${gateway.status.podIP}:8080` }),
        },
        node,
        onLine: line,
        onStarted: (name) => {
          pod = name;
        },
      }),
    async end() {
      if (pod !== undefined) await kubectl(cluster, ['exec', pod, '--', 'node', '-e', 'process.kill(1, "SIGTERM")']);
    },
  };
}
