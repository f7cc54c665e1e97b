import path from 'node:path';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import type { Project } from '../project.ts';
import { checkNamespace, ensureNamespace, type Say, type TargetCluster } from '../rollout/cluster.ts';
import { runsServices, usesOperator, type ValueReader } from '../rollout/own-values.ts';
import { TOOLKIT } from '../toolkit.ts';
import { findAddons, installAddon, MONITORING, STRIMZI } from './addons.ts';

/**
 * Prepares a cluster for a project's release.
 * @returns the values that follow from the operators that the cluster has.
 * @throws Error in one line
 */
export async function prepareCluster(
  project: Project,
  { cluster, valueAt, say }: { cluster: TargetCluster; valueAt: ValueReader; say: Say },
): Promise<object> {
  await checkNamespace(project, cluster);
  const present = await findAddons(cluster);
  if (!present.includes(STRIMZI) && runsServices(valueAt) && valueAt('kafka', 'enabled') !== false)
    await installStrimzi(cluster, say);
  await ensureNamespace(cluster);
  // Helm installs a CRD with a new release only, and never upgrades it.
  const crds = path.join(TOOLKIT, 'charts/operator/crds');
  if (usesOperator(valueAt))
    await kubectl(cluster, ['apply', '--server-side', '--force-conflicts', '--filename', crds]);
  if (present.includes(MONITORING)) return {};
  const cure = cluster.kind === undefined ? '' : ': `tradewind cluster up` adds it';
  say(`The cluster has no Prometheus operator, so monitors, alerts and dashboards are left out${cure}`);
  return { global: { monitoring: { enabled: false } } };
}

/** Installs Strimzi, but only into a kind cluster: any other cluster is not ours to change. */
async function installStrimzi(cluster: TargetCluster, say: Say): Promise<void> {
  if (cluster.kind === undefined)
    throw new Error(
      `${cluster.context} has no Strimzi with the API ${STRIMZI.api}: install it, or set kafka.enabled to false and name your own Kafka`,
    );
  await installAddon(cluster, STRIMZI, say);
}
