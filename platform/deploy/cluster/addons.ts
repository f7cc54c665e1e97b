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
  /** The API by which a cluster shows that it has the addon. */
  api: string;
}

export const STRIMZI: Addon = {
  title: "Strimzi's operator",
  release: 'strimzi-cluster-operator',
  namespace: 'strimzi',
  chart: ['oci://quay.io/strimzi-helm/strimzi-kafka-operator'],
  version: '1.2.0',
  variable: 'STRIMZI',
  values: 'strimzi.yaml',
  api: 'kafka.strimzi.io/v1',
};

export const MONITORING: Addon = {
  title: 'Prometheus and Grafana',
  release: 'kube-prometheus-stack',
  namespace: 'monitoring',
  chart: ['kube-prometheus-stack', '--repo', 'https://prometheus-community.github.io/helm-charts'],
  version: '78.5.0',
  variable: 'PROMETHEUS_STACK',
  values: 'kube-prometheus-stack.yaml',
  api: 'monitoring.coreos.com/v1',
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
    if (present.includes(addon) && (await isForeign(cluster, addon)))
      say(`The namespace ${addon.namespace} has its own installation, so the chart ${addon.release} is left out`);
    else await installAddon(cluster, { ...addon, version: env[addon.variable] || addon.version }, say);
  }
}

/** Whether an addon's namespace has Deployments, but not our release. The API alone says little: it outlasts `helm uninstall`. */
async function isForeign(cluster: Cluster, { namespace, release }: Addon): Promise<boolean> {
  const has = async (...what: string[]) =>
    (await kubectl({ ...cluster, namespace }, ['get', ...what, '--output', 'name'])) !== '';
  return (await has('deployments')) && !(await has('secrets', '--selector', `owner=helm,name=${release}`));
}

export async function installAddon(cluster: TargetCluster, addon: Addon, say: Say): Promise<void> {
  const { title, release, namespace, chart, version, values } = addon;
  say(`Installing ${title}`);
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
  await helm({ ...cluster, namespace }, [...install, '--create-namespace', '--wait', '--timeout', '10m']);
}
