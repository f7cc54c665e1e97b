import type { PrimaryHealth } from '@tradewind/kubernetes/postgres/health.ts';
import { earliestTarget } from '@tradewind/kubernetes/postgres/plan.ts';
import type { PostgresCluster } from '@tradewind/kubernetes/postgres/resources.ts';
import { formatAge } from './process-reports.ts';
import { formatTable } from './table.ts';

/** A daily backup that is older than this counts as trouble, as it does for the alert. */
const BACKUP_LATE_MS = 26 * 3_600_000;
/** A WAL file is closed every minute, so an archive that takes longer for one falls behind. */
const ARCHIVE_LATE_S = 60;

/** What `tradewind status` says of a cluster of CloudNativePG. */
export interface PostgresSummary extends PrimaryHealth {
  cluster: string;
  ready: number;
  wanted: number;
  /** Undefined if the cluster has no bucket. */
  backups?: Partial<Record<'first' | 'last' | 'backupFailure' | 'archiveFailure', string | undefined>> | undefined;
}

export function summarizePostgres(
  { name, ready, spec, archive }: PostgresCluster,
  health: PrimaryHealth,
): PostgresSummary {
  const backups = archive && {
    first: archive.firstBackup && earliestTarget(archive.firstBackup).toISOString(),
    last: archive.lastBackup,
    backupFailure: archive.backupFailure,
    archiveFailure: archive.archiveFailure,
  };
  return { cluster: name, ready, wanted: spec.instances, backups, ...health };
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

export function listPostgresTroubles(summary: PostgresSummary, now: number): string[] {
  const { cluster, ready, wanted, hasPrimary } = summary;
  return [
    ...(hasPrimary === false ? ['has no primary, and takes no writes.'] : []),
    ...(ready < wanted ? [`has ${ready} of ${wanted} instances.`] : []),
    ...listArchiveTroubles(summary),
    ...listBackupTroubles(summary, now),
  ].map((trouble) => `The PostgreSQL cluster ${cluster} ${trouble}`);
}

function listBackupTroubles({ backups }: PostgresSummary, now: number): string[] {
  if (!backups) return [];
  const isLate = !backups.last || now - Date.parse(backups.last) > BACKUP_LATE_MS;
  return [
    ...(backups.backupFailure === undefined ? [] : [`could not take its last base backup: ${backups.backupFailure}`]),
    ...(isLate ? ['has no base backup of the last day: tradewind backup'] : []),
  ];
}

function listArchiveTroubles({ backups, archiveWaitSeconds = 0 }: PostgresSummary): string[] {
  if (backups?.archiveFailure !== undefined) return [`cannot archive its WAL: ${backups.archiveFailure}`];
  if (archiveWaitSeconds <= ARCHIVE_LATE_S) return [];
  return [`has waited ${formatAge(archiveWaitSeconds * 1_000)} for its bucket, so new writes have no backup.`];
}
