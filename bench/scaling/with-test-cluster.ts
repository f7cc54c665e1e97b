import { kubectl, kubectlJson } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import type { BenchmarkOptions } from '../benchmark.ts';
import { TestCluster } from './test-cluster.ts';

/**
 * Runs a measurement in a cluster, or prints a line if there is none with all that it needs.
 * @param peers whether KEDA and metrics-server are needed
 */
export async function withTestCluster<Result>(
  say: BenchmarkOptions['say'],
  measure: (test: TestCluster) => Promise<Result>,
  { peers = true } = {},
): Promise<Result | undefined> {
  const found = await findCluster(say, { peers });
  if (!found) return undefined;
  const test = await TestCluster.open(found.context);
  try {
    return await measure(test);
  } finally {
    await test.close();
  }
}

/** Finds the cluster to measure in, or prints a line if there is none with all that is needed. */
export async function findCluster(
  say: BenchmarkOptions['say'],
  { peers }: { peers: boolean },
): Promise<{ context: string | undefined } | undefined> {
  const { context } = resolveCluster('kind', process.env);
  const tools = ['get', ...(peers ? ['crd/scaledobjects.keda.sh', 'apiservice/v1beta1.metrics.k8s.io'] : ['nodes'])];
  const missing = await kubectl({ namespace: 'default', ...(context !== undefined && { context }) }, tools).then(
    () => undefined,
    (error: Error) => error.message,
  );
  if (missing !== undefined) {
    say(
      `  left out, since it needs a cluster (CLUSTER=name)${peers ? ' with KEDA and metrics-server' : ''}: ${missing}`,
    );
    return undefined;
  }
  return { context };
}

/** Finds a node that pods may run on. */
export async function findWorker({ cluster }: TestCluster): Promise<string> {
  const { items } = await kubectlJson<{ items: { metadata: { name: string }; spec: { taints?: object[] } }[] }>(
    cluster,
    ['get', 'nodes'],
  );
  const worker = items.findLast(({ spec }) => !spec.taints?.length);
  if (!worker) throw new Error('the cluster has no node for pods');
  return worker.metadata.name;
}
