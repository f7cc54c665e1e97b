import { timesOf } from '@tradewind/core/retention/period.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { MAX_SEGMENT_MS } from '@tradewind/log/kafka/topic-settings.ts';
import type { DeletionReport } from '@tradewind/run/running-system/tenants/delete.ts';
import type { Count } from '@tradewind/run/running-system/tenants/sweep.ts';
import { formatCount, formatNumber } from '../../number-format.ts';
import { formatTable } from '../../table.ts';

/** A record leaves the brokers' disks with the last one of its segment. That may be cut a day late, and a second day is the margin. */
const ON_DISK_MS = MAX_SEGMENT_MS + 2 * 86_400_000;

export function formatCounts(counts: Count[]): string {
  return formatTable(
    ['WHERE', 'WHAT', 'ROWS'],
    counts.map(({ place, what, rows }) => [place, what, formatNumber(rows)]),
  );
}

/** Says who has data of a tenant after its deletion, and until when. */
export function describeCopies(
  { at, hasKafka, hasKeyStore, erasedPeople }: Pick<DeletionReport, 'at' | 'hasKafka' | 'hasKeyStore' | 'erasedPeople'>,
  { retention }: Pick<System, 'retention'>,
): string[] {
  const periodMs = retention && timesOf(retention).periodMs;
  const until =
    periodMs === undefined
      ? 'for good, since the system declares no retention'
      : `until ${new Date(Date.parse(at) + periodMs + ON_DISK_MS).toISOString()}, or longer if the job of retention is held up or a topic's segment.ms is over a week`;
  return [
    hasKafka && `Kafka has its events ${until}. The services skip them, and their sealed fields have no keys.`,
    'Backups have its data, and backups of the personal keys have its keys, until you delete those from before the deletion.',
    hasKeyStore
      ? 'The key store has the deletion on record, so a restore that leaves the keys alone does not undo it. Back the keys up afterwards.'
      : `There is no key store, so a restore of all databases${hasKafka ? ' and of Kafka' : ''} undoes the deletion. Set PERSONAL_KEYS_URL to prevent that.`,
    'Other releases, listeners and the providers of your workers keep their copies for good, unless they delete them. Each topic tells its readers by the event TenantDeleted.',
    erasedPeople > 0 &&
      `The journal of erasures keeps ${formatCount(erasedPeople, 'id')} of its erased people for good.`,
  ].filter((each) => each !== false);
}

export function section(title: string, lines: string[] = []): string[] {
  return lines.length > 0 ? ['', title, ...lines.map((line) => `  ${line}`)] : [];
}

export function formatDeletion(
  { tenant, dryRun, counts, mentions, obstacles, openSagas, left, outOfReach }: DeletionReport,
  copies: string[],
): string {
  return [
    dryRun
      ? `A dry run; nothing was changed. This would be deleted of ${tenant}:`
      : `The tenant ${tenant} is deleted${left.length > 0 ? ', but rows of it may be left' : ''}.`,
    counts.length > 0 ? formatCounts(counts) : 'No row of it was found.',
    ...(openSagas > 0 ? [`That includes ${formatCount(openSagas, 'open saga')}, whose steps are not undone.`] : []),
    ...section(
      "Check by hand: these rows stay, since their tenant is unknown, but they have this one's name",
      mentions.map(({ place, what, rows }) => `${place}, ${what}: ${formatCount(rows, 'row')}`),
    ),
    ...section("NOT deleted in the system's own databases", left),
    ...section('Out of reach: delete its data there yourself', outOfReach),
    ...section('What remains', copies),
    ...section('The deletion would be refused', obstacles),
  ].join('\n');
}
