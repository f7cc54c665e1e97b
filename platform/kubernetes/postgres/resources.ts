import { kubectlJson, type Cluster } from '../kubectl.ts';

export const API = 'postgresql.cnpg.io/v1';
export const PLUGIN = 'barman-cloud.cloudnative-pg.io';
export const CLUSTERS = 'clusters.postgresql.cnpg.io';
export const DATABASES = 'databases.postgresql.cnpg.io';
export const OBJECT_STORES = 'objectstores.barmancloud.cnpg.io';
/** The plugin's container in each pod. */
export const SIDECAR = 'plugin-barman-cloud';

/** The annotation of a restored cluster that `tradewind recover` has found whole, or was told to accept. */
export const ADMITTED = 'tradewind.dev/admitted';

/** The phase of a cluster in which the operator has nothing left to do. */
export const HEALTHY = 'Cluster in healthy state';

/** The fields of CloudNativePG's kinds that this folder reads. */
export interface ClusterResource {
  metadata: { name: string; generation?: number; annotations?: Record<string, string> };
  spec: {
    instances: number;
    postgresql?: { parameters?: Record<string, string>; [field: string]: unknown };
    plugins?: { name: string; parameters: { barmanObjectName: string; serverName?: string } }[];
    externalClusters?: { name: string; plugin?: { parameters: Folder } }[];
    bootstrap?: { recovery?: { recoveryTarget?: { backupID?: string } } };
  };
  status?: {
    phase?: string;
    currentPrimary?: string;
    readyInstances?: number;
    conditions?: { type: string; status: string; reason: string; message: string }[];
  };
}

interface DatabaseResource {
  metadata: { name: string; annotations?: Record<string, string> };
  spec: { name: string; owner: string; cluster: { name: string } };
  status?: { applied?: boolean };
}

interface ObjectStoreResource {
  metadata: { name: string; generation?: number };
  status?: {
    serverRecoveryWindow?: Record<
      string,
      { firstRecoverabilityPoint?: string; lastSuccessfulBackupTime?: string; lastFailedBackupTime?: string }
    >;
  };
}

/** A cluster of PostgreSQL servers, as opposed to the Kubernetes `Cluster` in which it runs. */
export interface PostgresCluster {
  name: string;
  spec: ClusterResource['spec'];
  /** The name of the primary's pod. */
  primary: string | undefined;
  ready: number;
  phase?: string | undefined;
  /** Changes with the spec of the cluster or of its object store. */
  revision?: string;
  isAdmitted?: boolean;
  /** Undefined if the cluster has no bucket. */
  archive: Archive | undefined;
}

/** The folder of one generation in a bucket, in the plugin's terms. */
export interface Folder {
  barmanObjectName: string;
  serverName: string;
}

export interface Archive {
  parameters: Folder;
  /** The object store for restores, which waits longer for the same bucket. A chart before 0.8.0 makes none. */
  restoreStore?: string | undefined;
  /** The end of the oldest base backup, rounded down to a second. The plugin also counts those that failed in their last upload. */
  firstBackup?: string | undefined;
  lastBackup?: string | undefined;
  /** When a base backup has last failed, unless `tradewind backup` has cleaned the bucket since. */
  failedAt?: string | undefined;
  /** Why the last WAL file could not be archived. */
  archiveFailure?: string | undefined;
  /** Why the last base backup has failed. */
  backupFailure?: string | undefined;
}

export interface Database {
  name: string;
  /** The name of its resource in Kubernetes. */
  resource: string;
  owner: string;
  service: string;
  cluster: string;
  /** Whether CloudNativePG has created the database. */
  isApplied: boolean;
  /** The CronJob that recovers the database. The database of `serve` needs no recovery. */
  recoveredBy: string | undefined;
  /** During a move, the pod or the cluster that still serves this database. */
  movesFrom: string | undefined;
}

/** Reads the CloudNativePG clusters of all releases in a namespace. @throws Error in one line */
export async function readClusters(cluster: Cluster): Promise<PostgresCluster[]> {
  const clusters = await listOurs<ClusterResource>(cluster, CLUSTERS);
  const stores = clusters.length > 0 ? await listOurs<ObjectStoreResource>(cluster, OBJECT_STORES) : [];
  return clusters.map((each) => ({
    name: each.metadata.name,
    spec: each.spec,
    primary: each.status?.currentPrimary,
    ready: each.status?.readyInstances ?? 0,
    phase: each.status?.phase,
    revision: [each, ...stores]
      .filter(({ metadata }) => metadata.name === each.metadata.name)
      .map(({ metadata }) => metadata.generation)
      .join(),
    isAdmitted: each.metadata.annotations?.[ADMITTED] !== undefined,
    archive: archiveOf(each, stores),
  }));
}

function archiveOf({ metadata, spec, status }: ClusterResource, stores: ObjectStoreResource[]): Archive | undefined {
  const plugin = spec.plugins?.find(({ name }) => name === PLUGIN);
  if (!plugin) return undefined;
  const parameters = { serverName: metadata.name, ...plugin.parameters };
  const store = stores.find((each) => each.metadata.name === parameters.barmanObjectName);
  const window = { ...store?.status?.serverRecoveryWindow?.[parameters.serverName] };
  const conditions = status?.conditions ?? [];
  return {
    parameters,
    restoreStore: stores.map((each) => each.metadata.name).find((name) => name === `${metadata.name}.restore`),
    firstBackup: window.firstRecoverabilityPoint,
    lastBackup: window.lastSuccessfulBackupTime,
    failedAt: window.lastFailedBackupTime,
    archiveFailure: conditions.find((each) => each.type === 'ContinuousArchiving' && each.status === 'False')?.message,
    backupFailure: conditions.find((each) => each.reason === 'LastBackupFailed')?.message,
  };
}

/** Returns the folder from which a deployment has restored a cluster, if one has. */
export function formerFolderOf({ spec }: PostgresCluster): Folder | undefined {
  return spec.externalClusters?.find(({ name }) => name === 'former')?.plugin?.parameters;
}

/** Reads the databases that the releases of a namespace have on CloudNativePG. @throws Error in one line */
export async function readDatabases(cluster: Cluster): Promise<Database[]> {
  const resources = await listOurs<DatabaseResource>(cluster, DATABASES);
  return resources.map(({ metadata: { name: resource, annotations = {} }, spec, status }) => ({
    name: spec.name,
    resource,
    owner: spec.owner,
    service: annotations['tradewind.dev/service'] ?? spec.owner,
    cluster: spec.cluster.name,
    isApplied: status?.applied === true,
    recoveredBy: annotations['tradewind.dev/recovered-by'],
    movesFrom: annotations['tradewind.dev/moves-from'],
  }));
}

/** Lists the resources that Tradewind's charts have made. Where the kind is not installed, there are none. */
async function listOurs<Resource>(cluster: Cluster, kind: string): Promise<Resource[]> {
  const query = ['get', kind, '--selector', 'app.kubernetes.io/part-of=tradewind'];
  try {
    return (await kubectlJson<{ items: Resource[] }>(cluster, query)).items;
  } catch (error) {
    if (String(error).includes("doesn't have a resource type")) return [];
    throw error;
  }
}
