import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { helm, type Say, type TargetCluster } from '../rollout/cluster.ts';
import { TOOLKIT } from '../toolkit.ts';

/** A Helm chart that a cluster needs before a system comes to it. */
export interface Addon {
  title: string;
  release: string;
  namespace: string;
  /** Helm's arguments that name the chart. */
  chart: string[];
  version: string;
  /** The variable that chooses another version. */
  variable: string;
  /** The name of its values in k8s/addons. */
  values: string;
  /** The folder of its CRDs, in the unpacked chart. */
  crds: string;
  /** The API by which a cluster shows that it has the addon. */
  api: string;
  /** A text that the name or the image of its operator's Deployment has, however that was installed. */
  operator: string;
}

export const STRIMZI: Addon = {
  title: "Strimzi's operator",
  release: 'strimzi-cluster-operator',
  namespace: 'strimzi',
  chart: ['oci://quay.io/strimzi-helm/strimzi-kafka-operator'],
  version: '1.4.0',
  variable: 'STRIMZI',
  values: 'strimzi.yaml',
  crds: 'strimzi-kafka-operator/crds',
  api: 'kafka.strimzi.io/v1',
  operator: 'strimzi-cluster-operator',
};

export const MONITORING: Addon = {
  title: 'Prometheus and Grafana',
  release: 'kube-prometheus-stack',
  namespace: 'monitoring',
  chart: ['kube-prometheus-stack', '--repo', 'https://prometheus-community.github.io/helm-charts'],
  version: '97.3.1',
  variable: 'PROMETHEUS_STACK',
  values: 'kube-prometheus-stack.yaml',
  crds: 'kube-prometheus-stack/charts/crds/crds',
  api: 'monitoring.coreos.com/v1',
  operator: 'prometheus-operator',
};

const ADDONS = [STRIMZI, MONITORING];

/** Lists the addons whose APIs a cluster has. */
export async function findAddons(cluster: Cluster): Promise<Addon[]> {
  const versions = (await kubectl(cluster, ['api-versions'])).split('\n');
  return ADDONS.filter(({ api }) => versions.includes(api));
}

/** Installs or upgrades all addons, except those whose operators were installed in another way. @throws Error in one line */
export async function installAddons(cluster: TargetCluster, env: NodeJS.ProcessEnv, say: Say): Promise<void> {
  const present = await findAddons(cluster);
  for (const addon of ADDONS) {
    const namespace = present.includes(addon) ? await findOtherInstallation(cluster, addon) : undefined;
    if (namespace !== undefined)
      say(
        `The namespace ${namespace} has its own installation, so the chart ${addon.release} is left out; its operator must watch ${cluster.namespace}`,
      );
    else await installAddon(cluster, { ...addon, version: env[addon.variable] || addon.version }, say);
  }
}

/** Finds the namespace of an operator that is not our release. The API alone says little: it outlasts `helm uninstall`. */
async function findOtherInstallation(cluster: Cluster, addon: Addon): Promise<string | undefined> {
  const { namespace, release } = addon;
  const ours = ['get', 'secrets', '--selector', `owner=helm,name=${release}`, '--output', 'name'];
  if (await kubectl({ ...cluster, namespace }, ours)) return undefined;
  const columns = 'custom-columns=:.metadata.namespace,:.metadata.name,:.spec.template.spec.containers[*].image';
  const rows = await kubectl(cluster, ['get', 'deployments', '--all-namespaces', '--output', columns]);
  return rows
    .split('\n')
    .find((row) => row.includes(addon.operator))
    ?.split(' ')[0];
}

export async function installAddon(cluster: TargetCluster, addon: Addon, say: Say): Promise<void> {
  const { title, release, namespace, chart, version, values } = addon;
  say(`Installing ${title}`);
  await applyCrds(cluster, addon);
  const install = [
    'upgrade',
    '--install',
    release,
    ...chart,
    '--version',
    version,
    '--values',
    path.join(TOOLKIT, 'k8s/addons', values),
  ];
  await helm({ ...cluster, namespace }, [
    ...install,
    '--skip-crds',
    '--create-namespace',
    '--wait',
    '--timeout',
    '10m',
  ]);
}

/** Helm installs a chart's CRDs only where they are missing, so an upgraded operator would find those of its former version. */
async function applyCrds(cluster: TargetCluster, { chart, version, crds }: Addon): Promise<void> {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), 'tradewind-addon-'));
  await helm(cluster, ['pull', ...chart, '--version', version, '--untar', '--untardir', folder.path]);
  await kubectl(cluster, ['apply', '--server-side', '--force-conflicts', '--filename', path.join(folder.path, crds)]);
}
