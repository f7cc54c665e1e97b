import { formatAge } from '@tradewind/console/incidents/words.ts';
import { listCompleted, listFailed, type Listing } from '@tradewind/kubernetes/postgres/bucket/listing.ts';
import type { Health } from '@tradewind/kubernetes/postgres/health.ts';
import { earliestTarget } from '@tradewind/kubernetes/postgres/plan.ts';
import type { Archive, PostgresCluster } from '@tradewind/kubernetes/postgres/resources.ts';
import { formatTable } from './table.ts';

/** A daily backup that is older than this counts as trouble, as it does for the alert. */
const BACKUP_LATE_MS = 26 * 3_600_000;
/** A WAL file is closed every minute, so an archive that takes longer for one falls behind. */
const ARCHIVE_LATE_S = 60;

/** What `tradewind status` says of a cluster of CloudNativePG. */
export interface PostgresSummary extends Omit<Health, 'listing'> {
  cluster: string;
  ready: number;
  wanted: number;
  /** Undefined if the cluster has no bucket. */
  backups?: Backups | undefined;
}

interface Backups extends Pick<Archive, 'backupFailure' | 'archiveFailure' | 'failedAt'> {
  first?: string | undefined;
  last?: string | undefined;
  /** The ids of the failed base backups that the bucket still has. */
  failed?: string[] | undefined;
}

export function summarizePostgres(
  { name, ready, spec, archive }: PostgresCluster,
  { listing, ...health }: Health,
): PostgresSummary {
  const backups = archive && summarizeBackups(archive, listing);
  return { cluster: name, ready, wanted: spec.instances, backups, ...health };
}

/** The plugin's times count only if the bucket could not be listed, since they may be those of failed backups. */
function summarizeBackups(archive: Archive, listing: Listing | undefined): Backups {
  const { firstBackup, lastBackup, backupFailure, archiveFailure, failedAt } = archive;
  const ends = listing && listCompleted(listing).map(({ end }) => end.toISOString().replace(/\.\d+/, ''));
  const [first, last] = ends ? [ends[0], ends.at(-1)] : [firstBackup, lastBackup];
  const failed = listing && listFailed(listing);
  return { first: first && earliestTarget(first).toISOString(), last, backupFailure, archiveFailure, failedAt, failed };
}

export function formatPostgres(clusters: PostgresSummary[], now: number): string {
  const rows = clusters.map(({ cluster, ready, wanted, backups }) => [
    cluster,
    `${ready}/${wanted}`,
    backups?.last ? `${formatAge(now - Date.parse(backups.last))} ago` : 'none',
    backups?.first ?? '',
  ]);
  const table = formatTable(['POSTGRESQL', 'READY', 'LAST BACKUP', 'BACKUPS SINCE'], rows);
  return [table, ...clusters.flatMap((each) => describeLeftovers(each, now))].join('\n');
}

/** Leftovers stay out of the verdict, since a person may still need them. */
function describeLeftovers({ cluster, leftovers: { scratch, databases = [] } = {} }: PostgresSummary, now: number) {
  const lines = databases.map((name) => {
    const state = name.endsWith('.incoming')
      ? 'is an unfinished copy. Unless a restore or a move is running, drop it'
      : 'was replaced. Drop it when you no longer need it';
    return `The database ${name} ${state}: kubectl exec service/${cluster}-rw -- dropdb ${name}`;
  });
  if (!scratch) return lines;
  const age = formatAge(now - Date.parse(scratch.since));
  return [
    `The cluster ${scratch.name} was made ${age} ago. Unless a restore is running, delete it: kubectl delete clusters.postgresql.cnpg.io ${scratch.name}`,
    ...lines,
  ];
}

export function listPostgresTroubles(summary: PostgresSummary, now: number): string[] {
  const { cluster, ready, wanted, hasPrimary, restoreFault } = summary;
  return [
    ...(hasPrimary === false ? ['has no primary, and takes no writes.'] : []),
    ...(ready < wanted ? [`has ${ready} of ${wanted} instances.`] : []),
    ...(restoreFault ? [restoreFault] : []),
    ...listArchiveTroubles(summary),
    ...listBackupTroubles(summary, now),
  ].map((trouble) => `The PostgreSQL cluster ${cluster} ${trouble}`);
}

function listBackupTroubles({ backups }: PostgresSummary, now: number): string[] {
  if (!backups) return [];
  const isLate = !backups.last || now - Date.parse(backups.last) > BACKUP_LATE_MS;
  return [
    ...(backups.backupFailure === undefined ? [] : [`could not take its last base backup: ${backups.backupFailure}`]),
    ...describeFailed(backups),
    ...(isLate ? ['has no base backup of the last day: tradewind backup'] : []),
  ];
}

function describeFailed({ failed = [], failedAt }: Backups): string[] {
  if (failed.length > 0)
    return [
      `has failed base backups in its bucket (${failed.join(', ')}), which retention never deletes: tradewind backup`,
    ];
  return failedAt ? [`had a base backup fail at ${failedAt}: tradewind backup`] : [];
}

function listArchiveTroubles({ backups, archiveWaitSeconds = 0 }: PostgresSummary): string[] {
  if (backups?.archiveFailure !== undefined) return [`cannot archive its WAL: ${backups.archiveFailure}`];
  if (archiveWaitSeconds <= ARCHIVE_LATE_S) return [];
  return [`has waited ${formatAge(archiveWaitSeconds * 1_000)} for its bucket, so new writes have no backup.`];
}
