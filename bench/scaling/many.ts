import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl, kubectlLines, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { percentile } from '@tradewind/run/os/percentile.ts';
import type { Benchmark } from '../benchmark.ts';
import { row } from '../result.ts';
import { consumer, scaler } from './objects.ts';
import { readCounters, readWorkingSet } from './operator-usage.ts';
import type { TestCluster } from './test-cluster.ts';
import { withTestCluster } from './with-test-cluster.ts';

interface ManyResources {
  /** The time from each change of a resource until the operator has reconciled it. */
  reconciledMs: number[];
  /** The memory of the leader's pod, as Kubernetes counts it. */
  megabytes: number;
  /** The resident memory of the leader's process, including the pages of Node.js that it shares with others. */
  residentMegabytes: number;
  /** The requests of all the operator's pods to the API server while nothing changes. */
  requestsPerMinute: number;
}

const PAGE = 100;
const WITHIN_MS = 120_000;

/** Measures the resources that the operator needs to manage many Deployments. */
export const many: Benchmark = ({ short, say }) =>
  withTestCluster(
    say,
    async (test) => {
      const resources = short ? 10 : 500;
      const { reconciledMs, megabytes, residentMegabytes, requestsPerMinute } = await measureMany(
        test,
        resources,
        short ? 2 : 50,
      );
      const better = 'lower';
      return {
        title: 'An operator of many Deployments',
        method,
        runs: reconciledMs.length,
        rows: [
          row({
            what: `a change of one of ${resources} resources is acted on, 99th percentile`,
            unit: 'ms',
            better,
            ours: [percentile(reconciledMs, 0.99)],
            goal: { atMost: 1_000 },
          }),
          row({ what: 'the same, median', unit: 'ms', better, ours: reconciledMs }),
          row({ what: 'memory of the operator meanwhile', unit: 'MB', better, ours: [megabytes] }),
          row({ what: 'the same, as resident set of its process', unit: 'MB', better, ours: [residentMegabytes] }),
          row({ what: 'its requests to the API server, idle', unit: 'a minute', better, ours: [requestsPerMinute] }),
        ],
        limits,
      };
    },
    { peers: false },
  );

const method =
  'On a cluster of kind, the operator manages Deployments without pods, each by the lag of a consumer group. One after another, some of their resources are changed; the time is that ' +
  'until the status shows the change, as a watch tells it. The memory is that of the pod that leads: the working set that the kubelet counts.';

const limits =
  'A change is reconciled at once, with a reading from Kafka and a write of the status. The memory is Node.js with the clients of Kubernetes and Kafka, the watched objects, and the garbage of reconciliations.';

/** Has the operator manage many Deployments without pods, and changes some of their resources one after another. */
async function measureMany(test: TestCluster, resources: number, changes: number): Promise<ManyResources> {
  const names = Array.from({ length: resources }, (_, at) => `idle-${at}`);
  await test.markAsRead('operator'); // The group gets positions first, since one that has never read might have work.
  for (let at = 0; at < resources; at += PAGE)
    await test.apply(names.slice(at, at + PAGE).flatMap((name) => [idle(consumer('operator'), name), watched(name)]));
  const watch = new Generations(test.cluster);
  try {
    await watch.until(() => names.every((name) => watch.isReconciled(name)));
    const reconciledMs: number[] = [];
    for (let change = 0; change < changes; change += 1) {
      const name = names[Math.floor((change * resources) / changes)] ?? '';
      const patch = JSON.stringify({ spec: { maxReplicas: 5 + change } });
      await kubectl(test.cluster, ['patch', 'resilientservice', name, '--type=merge', '--patch', patch]);
      await watch.until(() => watch.isReconciled(name) && watch.lastMs(name) !== undefined);
      reconciledMs.push(watch.lastMs(name) ?? NaN);
    }
    const before = await readCounters(test.cluster);
    await sleep(60_000);
    const after = await readCounters(test.cluster);
    const minutes = (after.at - before.at) / 60_000;
    return {
      reconciledMs,
      requestsPerMinute: (after.requests - before.requests) / minutes,
      residentMegabytes: after.residentBytes / 1e6,
      megabytes: (await readWorkingSet(test.cluster)) / 1e6,
    };
  } finally {
    await watch.close();
  }
}

/** Returns a Deployment like this one, without pods. */
function idle(deployment: object, name: string): object {
  const { spec } = deployment as { spec: object };
  return { ...deployment, metadata: { name }, spec: { ...spec, replicas: 0 } };
}

function watched(name: string): object {
  const resource = scaler('operator', { calmSeconds: 0 }) as { spec: object };
  return { ...resource, metadata: { name }, spec: { ...resource.spec, deployment: name, minReplicas: 0 } };
}

/** Tracks when resources were changed, and when the operator reported the new generation. */
class Generations {
  readonly #stop = new AbortController();
  readonly #seen = new Map<string, { generation: string; changedAt: number; reconciledAt: number | undefined }>();
  readonly #running: Promise<void>;

  constructor(cluster: Cluster) {
    this.#running = this.#run(cluster);
  }

  isReconciled(name: string): boolean {
    return this.#seen.get(name)?.reconciledAt !== undefined;
  }

  /** Returns the time that the last change took to be reconciled. */
  lastMs(name: string): number | undefined {
    const { changedAt, reconciledAt } = this.#seen.get(name) ?? { changedAt: 0 };
    return reconciledAt === undefined ? undefined : reconciledAt - changedAt;
  }

  async until(done: () => boolean): Promise<void> {
    for (const end = Date.now() + WITHIN_MS; !done(); await sleep(5))
      if (Date.now() > end) throw new Error('the operator does not get round to all resources');
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #run(cluster: Cluster): Promise<void> {
    const output = 'jsonpath={.metadata.name} {.metadata.generation} {.status.observedGeneration}{"\\n"}';
    const command = ['get', 'resilientservices', '--watch', '--output', output];
    for await (const line of kubectlLines(cluster, command, this.#stop.signal)) {
      const [name = '', generation = '', observed] = line.split(' ');
      const before = this.#seen.get(name);
      const known =
        before?.generation === generation ? before : { generation, changedAt: Date.now(), reconciledAt: undefined };
      if (observed === generation) known.reconciledAt ??= Date.now();
      this.#seen.set(name, known);
    }
  }
}
