import type { Link, ServiceOutline } from '@tradewind/core/parts/outline-types.ts';
import type { PlatformStatus, Traffic } from '../../status.ts';
import { formatCount } from '../format.ts';

/** Returns a link's messages per second; undefined if its traffic does not show in the log. */
export function rateOf({ countedBy }: Link, traffic: Traffic | undefined): number | undefined {
  if (!traffic || countedBy.length === 0) return undefined;
  return countedBy.reduce((sum, type) => sum + (traffic.rates[type] ?? 0), 0);
}

/** Counts the unfinished commands in a link's queues; undefined for a link without queues. */
export function waitingOf({ queues }: Pick<Link, 'queues'>, status: PlatformStatus | undefined): number | undefined {
  if (!status || queues.length === 0) return undefined;
  return status.queues
    .filter(({ queue }) => queues.includes(queue))
    .reduce((sum, { ready, unsettled, retrying }) => sum + (ready ?? 0) + (unsettled ?? 0) + (retrying ?? 0), 0);
}

/** Describes a service's dead letters, parked records and overdue calls; empty if it has none. */
export function troubleOf({ queues, groups }: ServiceOutline, status: PlatformStatus | undefined): string {
  if (!status) return '';
  const counts = {
    dead: status.queues.reduce((sum, { queue, dead }) => sum + (queues.includes(queue) ? (dead ?? 0) : 0), 0),
    overdue: status.overdue.reduce((sum, { worker, calls }) => sum + (queues.includes(worker) ? calls : 0), 0),
    parked: status.groups.reduce(
      (sum, { group, parked = 0 }) => sum + (groups.some(({ name }) => name === group) ? parked : 0),
      0,
    ),
  };
  return Object.entries(counts)
    .flatMap(([what, n]) => (n > 0 ? [`${formatCount(n)} ${what}`] : []))
    .join(', ');
}
