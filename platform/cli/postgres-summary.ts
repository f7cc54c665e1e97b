import type { PostgresCluster } from '@tradewind/kubernetes/postgres/resources.ts';
import { formatAge } from './process-reports.ts';
import { formatTable } from './table.ts';

/** A daily backup that is older than this counts as trouble, as it does for the alert. */
const BACKUP_LATE_MS = 26 * 3_600_000;

/** What `tradewind status` says of a cluster of CloudNativePG. */
export interface PostgresSummary {
  cluster: string;
  ready: number;
  wanted: number;
  /** Undefined if the cluster has no bucket. */
  backups?: { first?: string | undefined; last?: string | undefined; archiveFailure?: string | undefined } | undefined;
}

export function summarizePostgres({ name, ready, spec, archive }: PostgresCluster): PostgresSummary {
  const backups = archive && { first: archive.firstBackup, last: archive.lastBackup, archiveFailure: archive.failure };
  return { cluster: name, ready, wanted: spec.instances, backups };
}

export function formatPostgres(clusters: PostgresSummary[], now: number): string {
  const rows = clusters.map(({ cluster, ready, wanted, backups }) => [
    cluster,
    `${ready}/${wanted}`,
    backups?.last ? `${formatAge(now - Date.parse(backups.last))} ago` : 'none',
    backups?.first ?? '',
  ]);
  return formatTable(['POSTGRESQL', 'READY', 'LAST BACKUP', 'BACKUPS SINCE'], rows);
}

export function listPostgresTroubles({ cluster, ready, wanted, backups }: PostgresSummary, now: number): string[] {
  const isLate = backups && (!backups.last || now - Date.parse(backups.last) > BACKUP_LATE_MS);
  return [
    ...(ready < wanted ? [`has ${ready} of ${wanted} instances.`] : []),
    ...(backups?.archiveFailure === undefined ? [] : [`cannot archive its WAL: ${backups.archiveFailure}`]),
    ...(isLate ? ['has no base backup of the last day: tradewind backup'] : []),
  ].map((trouble) => `The PostgreSQL cluster ${cluster} ${trouble}`);
}
