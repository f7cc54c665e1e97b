import type { Link } from '@tradewind/core/parts/outline-types.ts';
import { INCIDENT_TITLES, type Incident } from '../../incidents/incident.ts';
import type { PlatformStatus, Traffic } from '../../status.ts';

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

/** Names the first incident of a service, and counts the others; empty if it has none. */
export function troubleOf(service: string, incidents: Incident[] = []): string {
  const [first, ...others] = incidents.filter(({ services }) => services.includes(service));
  if (!first) return '';
  return INCIDENT_TITLES[first.kind] + (others.length > 0 ? ` +${others.length}` : '');
}
