import type { ApiServer } from '../kubernetes/api-server.ts';
import type { Pod } from '../kubernetes/objects.ts';
import { changePod, isReady } from '../kubernetes/pods.ts';
import { ACTIVE } from '../resource/failover.ts';
import type { ScaledService } from '../resource/resilient-service.ts';
import { METRICS_PORT, sumMetric } from '../signals/pod-metrics.ts';
import { IN_FLIGHT } from '../signals/requests-signal.ts';
import type { SignalReaders } from '../signals/signal-source.ts';

const COST = 'controller.kubernetes.io/pod-deletion-cost';
const GREATEST_COST = 2 ** 31 - 1;
/**
 * The metric that counts a Kafka consumer's partitions. Deleting the pod that has the fewest reassigns the fewest
 * partitions.
 */
const PARTITIONS = 'log_partitions_assigned';

interface DeletionCostOptions {
  api: ApiServer;
  readMetrics: SignalReaders['readMetrics'];
}

/**
 * Sets each pod's deletion cost from its current work before a scale-down, so that Kubernetes deletes the least busy
 * pods first. If any pod reports no figure, no cost is changed. The active pod of an active-passive Deployment goes
 * last.
 */
export async function writeDeletionCosts(
  pods: readonly Pod[],
  { signals, failover }: Pick<ScaledService['spec'], 'signals' | 'failover'>,
  { api, readMetrics }: DeletionCostOptions,
): Promise<void> {
  const { port = METRICS_PORT, metric = IN_FLIGHT } =
    signals.find((each) => each.requestsInFlight)?.requestsInFlight ?? {};
  const costOf = async (pod: Pod) => {
    if (failover && pod.metadata.labels?.[failover.label] === ACTIVE) return { pod, cost: GREATEST_COST };
    const text = await readMetrics(pod, port).catch(() => '');
    const work = [metric, PARTITIONS].flatMap((name) => sumMetric(text, name) ?? []);
    return { pod, cost: work.length > 0 ? Math.min(Math.round(total(work)), GREATEST_COST) : NaN };
  };
  const costs = await Promise.all(pods.filter(isReady).map(costOf));
  if (costs.some(({ cost }) => Number.isNaN(cost))) return;
  const changed = costs.filter(({ pod, cost }) => pod.metadata.annotations?.[COST] !== String(cost));
  await Promise.all(
    changed.map(({ pod, cost }) => changePod(api, pod, { metadata: { annotations: { [COST]: String(cost) } } })),
  );
}

function total(numbers: readonly number[]): number {
  return numbers.reduce((sum, each) => sum + each, 0);
}
