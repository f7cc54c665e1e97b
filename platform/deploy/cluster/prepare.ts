import path from 'node:path';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import type { Project } from '../project.ts';
import { checkNamespace, ensureNamespace, type Say, type TargetCluster } from '../rollout/cluster.ts';
import { runsServices, usesOperator, type ValueReader } from '../rollout/own-values.ts';
import { TOOLKIT } from '../toolkit.ts';
import { findAddons, installAddon, MONITORING, STRIMZI } from './addons.ts';
import { requireCloudNativePG } from './cloudnative-pg.ts';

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
  await requireCloudNativePG(cluster, valueAt, say);
  const present = await findAddons(cluster);
  if (!present.includes(STRIMZI) && runsServices(valueAt) && valueAt('kafka', 'enabled') !== false)
    await installStrimzi(cluster, say);
  await ensureNamespace(cluster);
  if (usesOperator(valueAt)) await prepareOperator(project, cluster, say);
  if (present.includes(MONITORING)) return {};
  const cure = cluster.kind === undefined ? '' : ': `tradewind cluster up` adds it';
  say(`The cluster has no Prometheus operator, so monitors, alerts and dashboards are left out${cure}`);
  return { global: { monitoring: { enabled: false } } };
}

/** Applies the operator's CRD, which Helm never upgrades. A part leaves that to the release that runs the operator. */
async function prepareOperator({ system: { partOf } }: Project, cluster: TargetCluster, say: Say): Promise<void> {
  const has = async (...query: string[]) =>
    (await kubectl(cluster, ['get', ...query, '--ignore-not-found', '--output=name'])) !== '';
  if (partOf !== undefined) {
    if (await has('deployments', '--selector=app.kubernetes.io/component=operator,app.kubernetes.io/part-of=tradewind'))
      return;
    say(`No operator runs in this namespace yet, so nothing is scaled or healed: set resilience.enabled for ${partOf}`);
    if (await has('crd', 'resilientservices.tradewind.dev')) return;
  }
  const crds = path.join(TOOLKIT, 'charts/operator/crds');
  await kubectl(cluster, ['apply', '--server-side', '--force-conflicts', '--filename', crds]);
}

/** Installs Strimzi, but only into a kind cluster: any other cluster is not ours to change. */
async function installStrimzi(cluster: TargetCluster, say: Say): Promise<void> {
  if (cluster.kind === undefined)
    throw new Error(
      `${cluster.context} has no Strimzi with the API ${STRIMZI.api}: install it, or set kafka.enabled to false and name your own Kafka`,
    );
  await installAddon(cluster, STRIMZI, say);
}
