import { API, formerFolderOf, PLUGIN, type Database, type Folder, type PostgresCluster } from './resources.ts';

/** The name by which the store of personal keys is chosen, as if it were a service. */
const KEYS = 'personal-keys';

/** The fields of a Cluster that its scratch copy must not have. With `plugins`, it would write to the original's archive. */
const NOT_FOR_SCRATCH = [
  'plugins',
  'backup',
  'replica',
  'managed',
  'certificates',
  'monitoring',
  'topologySpreadConstraints',
];

export interface RestoreRequest {
  /** None means all services of the release. */
  services: string[];
  /** The release's CronJob of recovery, by which its databases are known. */
  recoveredBy: string;
  /** Without a time, all of the archive is replayed. */
  to: Date | undefined;
  isRehearsal: boolean;
}

/** The databases that come from the backups of one cluster. */
export interface RestoreStep {
  source: PostgresCluster;
  databases: Database[];
}

/** Where a scratch cluster starts. Only the folder is known if the bucket could not be listed. */
export interface Origin {
  folder: Folder;
  /** The id of a completed base backup. */
  baseBackup?: string;
  /** The folder's last WAL file, which a replay without a time must reach. */
  lastWal?: string | undefined;
}

/** Decides which clusters to restore, and which of their databases to take. @throws Error in one line */
export function planRestore(
  { clusters, databases }: { clusters: PostgresCluster[]; databases: Database[] },
  request: RestoreRequest,
): RestoreStep[] {
  const chosen = choose(
    databases.filter(({ movesFrom }) => movesFrom === undefined),
    request,
  );
  return [...Map.groupBy(chosen, ({ cluster }) => cluster)].map(([name, own]) => {
    const source = clusters.find((each) => each.name === name);
    if (!source)
      throw new Error(`the cluster ${name} is gone: docs/operate/backups.md says how a deployment restores it`);
    // A time that no folder reaches is refused before any cluster is restored.
    foldersOf(source, request.to);
    return { source, databases: own };
  });
}

function choose(all: Database[], { services, recoveredBy, isRehearsal }: RestoreRequest): Database[] {
  const own = all.filter((each) => (each.recoveredBy ?? 'recover') === recoveredBy);
  const names = [...new Set(own.map(({ service }) => service))];
  const stray = services.find((each) => !names.includes(each));
  if (all.some(({ service }) => service === stray))
    throw new Error(`${stray} belongs to another release: run this command in the folder of its project`);
  if (own.length === 0)
    throw new Error(
      'this release has no database on CloudNativePG here; docs/operate/backups.md says how to restore others',
    );
  if (stray !== undefined) throw new Error(`no service ${stray} has a database; these have: ${names.join(', ')}`);
  // Older keys would bring erased people back, and could not open newer data.
  return own.filter(({ service }) =>
    services.length > 0 ? services.includes(service) : isRehearsal || service !== KEYS,
  );
}

/** The earliest time to which a restore can go. The backup's end is rounded down, so only the next second is sure. */
export function earliestTarget(firstBackup: string): Date {
  return new Date(Date.parse(firstBackup) + 1_000);
}

/**
 * Lists the folders that may have a base backup for a time, the newest first. A cluster that was itself restored from the bucket
 * has its earlier times in the former generation's folder.
 * @throws Error in one line
 */
export function foldersOf(source: PostgresCluster, to: Date | undefined): Folder[] {
  const { name, archive } = source;
  if (!archive) throw new Error(`the cluster ${name} has no backups: set postgres.backups.bucket`);
  if (!archive.firstBackup) throw new Error(`the cluster ${name} has no base backup yet: run \`tradewind backup\``);
  const earliest = earliestTarget(archive.firstBackup);
  const former = to && formerFolderOf(source);
  if (!to || to >= earliest) return [archive.parameters, ...(former ? [former] : [])];
  if (former) return [former];
  throw new Error(`the backups of the cluster ${name} go back to ${earliest.toISOString()}: choose a later time`);
}

/** Lists the services whose later writes are in the log. The personal keys are not, and `serve` restores its log too. */
export function listToRecover(steps: RestoreStep[]): string[] {
  const inLog = steps
    .flatMap(({ databases }) => databases)
    .filter(({ service, recoveredBy }) => recoveredBy && service !== KEYS);
  return [...new Set(inLog.map(({ service }) => service))];
}

/** The chart's NetworkPolicy knows this name. */
export function scratchNameOf(cluster: string): string {
  return `scratch-${cluster}`;
}

/** Builds a Cluster of one instance that starts from another's backups. */
export function scratchOf(
  { name, spec }: PostgresCluster,
  { folder, baseBackup, to }: Origin & { to: Date | undefined },
  limits: Record<string, string> = {},
) {
  const recoveryTarget = { ...(baseBackup && { backupID: baseBackup }), ...(to && { targetTime: to.toISOString() }) };
  const recovery = { source: name, database: 'tradewind_unused', ...((baseBackup ?? to) && { recoveryTarget }) };
  return {
    apiVersion: API,
    kind: 'Cluster',
    metadata: { name: scratchNameOf(name) },
    spec: {
      ...Object.fromEntries(Object.entries(spec).filter(([field]) => !NOT_FOR_SCRATCH.includes(field))),
      instances: 1,
      enablePDB: false,
      postgresql: {
        ...spec.postgresql,
        synchronous: undefined,
        parameters: { ...spec.postgresql?.parameters, ...limits },
      },
      bootstrap: { recovery },
      externalClusters: [{ name, plugin: { name: PLUGIN, parameters: folder } }],
    },
  };
}
