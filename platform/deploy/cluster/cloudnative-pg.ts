import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { Say, TargetCluster } from '../rollout/cluster.ts';
import { usesCloudNativePG, type ValueReader } from '../rollout/own-values.ts';
import { TOOLKIT } from '../toolkit.ts';

/** An operator that its makers publish as one file of manifests. */
interface Operator {
  title: string;
  namespace: string;
  /** The kind by which a cluster shows that it has the operator, in any version. */
  kind: string;
  manifest: string;
  /** The variable that names another file or URL. */
  variable: string;
  /** A patch of its Deployment, so that a failover outlasts the loss of a node. */
  patch?: { deployment: string; file: string };
}

/** The version that is installed, and the earliest that is accepted. The chart sets a Database's `permissions`, which earlier ones lack. */
const VERSION = '1.31.0';

const CLOUDNATIVE_PG: Operator = {
  title: "CloudNativePG's operator",
  namespace: 'cnpg-system',
  kind: 'clusters.postgresql.cnpg.io',
  manifest: `https://raw.githubusercontent.com/cloudnative-pg/cloudnative-pg/release-1.31/releases/cnpg-${VERSION}.yaml`,
  variable: 'CLOUDNATIVE_PG_MANIFEST',
  patch: { deployment: 'cnpg-controller-manager', file: 'cloudnative-pg-operator.yaml' },
};

const CERT_MANAGER: Operator = {
  title: 'cert-manager',
  namespace: 'cert-manager',
  kind: 'certificates.cert-manager.io',
  manifest: 'https://github.com/cert-manager/cert-manager/releases/download/v1.21.4/cert-manager.yaml',
  variable: 'CERT_MANAGER_MANIFEST',
};

const BARMAN_CLOUD: Operator = {
  title: 'the Barman Cloud plugin',
  namespace: 'cnpg-system',
  kind: 'objectstores.barmancloud.cnpg.io',
  manifest: 'https://github.com/cloudnative-pg/plugin-barman-cloud/releases/download/v0.16.0/manifest.yaml',
  variable: 'BARMAN_CLOUD_MANIFEST',
  patch: { deployment: 'barman-cloud', file: 'barman-cloud.yaml' },
};

/** The newest of the kinds that the chart uses. */
const DATABASE_ROLES = 'databaseroles.postgresql.cnpg.io';
const FIELD_MANAGER = 'tradewind';
const WEBHOOK_WITHIN_MS = 120_000;

/** Installs or upgrades CloudNativePG and what its backups need, except what was installed in another way. */
export async function installCloudNativePG(cluster: Cluster, env: NodeJS.ProcessEnv, say: Say): Promise<void> {
  for (const { title, namespace, kind, manifest, variable, patch } of [CLOUDNATIVE_PG, CERT_MANAGER, BARMAN_CLOUD]) {
    const query = ['get', 'crd', kind, '--ignore-not-found', '--output=jsonpath={.metadata.managedFields[*].manager}'];
    const managers = await kubectl(cluster, query);
    if (managers && !managers.split(' ').includes(FIELD_MANAGER)) {
      say(`The cluster has its own installation of ${title}`);
      continue;
    }
    say(`Installing ${title}`);
    await apply(cluster, env[variable] || manifest);
    if (patch) {
      const file = path.join(TOOLKIT, 'k8s/addons', patch.file);
      await kubectl({ ...cluster, namespace }, ['patch', 'deployment', patch.deployment, '--patch-file', file]);
    }
    await kubectl({ ...cluster, namespace }, ['rollout', 'status', 'deployment', '--timeout=10m']);
  }
}

/** Applies manifests that name their own namespaces. cert-manager's webhook refuses calls for a while after its pod is ready. */
async function apply(cluster: Cluster, file: string): Promise<string> {
  const args = ['apply', '--server-side', `--field-manager=${FIELD_MANAGER}`, '--force-conflicts', '--filename', file];
  for (const end = Date.now() + WEBHOOK_WITHIN_MS; ; await sleep(3_000)) {
    try {
      return await kubectl({ ...cluster, namespace: '' }, args);
    } catch (error) {
      if (!String(error).includes('failed calling webhook') || Date.now() > end) throw error;
    }
  }
}

/** Checks that a cluster has the operator and the plugin that the values need. @throws Error in one line */
export async function requireCloudNativePG(cluster: TargetCluster, valueAt: ValueReader, say: Say): Promise<void> {
  if (!usesCloudNativePG(valueAt)) return;
  const cure =
    cluster.kind === undefined
      ? 'docs/operate/postgresql.md says how to install it'
      : 'run `tradewind cluster up --cloudnative-pg`';
  if (!(await hasKind(cluster, DATABASE_ROLES)))
    throw new Error(
      `${cluster.context} has no CloudNativePG ${VERSION} or later, which global.postgres.cloudNativePG needs: ${cure}`,
    );
  if (valueAt('postgres', 'backups', 'bucket') && !(await hasKind(cluster, BARMAN_CLOUD.kind)))
    throw new Error(`${cluster.context} has no Barman Cloud plugin, which postgres.backups needs: ${cure}`);
  await requireOperatorVersion(cluster, valueAt, say);
}

/** Refuses an operator that is too old. The user may lack the right to see its version, and is then told. */
async function requireOperatorVersion(cluster: TargetCluster, valueAt: ValueReader, say: Say): Promise<void> {
  const named = valueAt('postgres', 'cloudNativePG', 'operatorNamespace');
  const namespace = typeof named === 'string' ? named : CLOUDNATIVE_PG.namespace;
  const versions = await readOperatorVersions({ ...cluster, namespace });
  const tooOld = versions.find((version) => version.localeCompare(VERSION, 'en', { numeric: true }) < 0);
  if (tooOld !== undefined)
    throw new Error(
      `${cluster.context} has CloudNativePG ${tooOld}, which is too old for the chart: upgrade it to ${VERSION}, as docs/operate/postgresql.md says`,
    );
  if (versions.length === 0)
    say(
      `The version of CloudNativePG in ${namespace} cannot be read. Check that it is at least ${VERSION}, which the chart needs`,
    );
}

/** Reads the versions from the tags of the operator's images. Its manifests and its chart give it the same label and container. */
async function readOperatorVersions(cluster: Cluster): Promise<string[]> {
  const images = await kubectl(cluster, [
    'get',
    'deployments',
    '--selector=app.kubernetes.io/name=cloudnative-pg',
    '--output=jsonpath={.items[*].spec.template.spec.containers[?(@.name=="manager")].image}',
  ]).catch(() => '');
  return images.split(' ').flatMap((image) => /:v?(\d+\.\d+\.\d+)[^/]*$/.exec(image)?.[1] ?? []);
}

/** Asks by a list in the namespace, since the user's rights may end there. */
async function hasKind(cluster: Cluster, kind: string): Promise<boolean> {
  const answer = await kubectl(cluster, ['get', kind, '--output=name']).catch(String);
  return !answer.includes("doesn't have a resource type");
}
