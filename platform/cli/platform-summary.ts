import { findIncidents } from '@tradewind/console/incidents/find.ts';
import { describeIncident } from '@tradewind/console/incidents/incident.ts';
import type { Observation } from '@tradewind/console/incidents/observation.ts';
import { shortenQueueName } from '@tradewind/console/queue-name.ts';
import { describePending, type PendingPeriod } from '@tradewind/core/retention/runtime/grace.ts';
import { describePartners, type Partners } from '@tradewind/core/systems/partners.ts';
import { describeGap } from '@tradewind/core/views/life-cycle/gap.ts';
import { describeMissing, findMissing, type ReleasedWorkload } from '@tradewind/kubernetes/releases.ts';
import { describeSingleNode, type SingleNode } from '@tradewind/kubernetes/single-nodes.ts';
import { isRetiredGroup } from '@tradewind/log/view-groups.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import type { QueueDepth } from '@tradewind/tasks/port.ts';
import { formatNumber } from './number-format.ts';
import { formatPostgres, listPostgresTroubles, type PostgresSummary } from './postgres-summary.ts';
import { formatProcessReports, type ServiceProcessReport } from './process-reports.ts';
import { formatDelays } from './saga-delays.ts';
import { formatFields, formatTable } from './table.ts';

/** An outbox whose oldest row is older than this counts as trouble, as it does for the alert. */
const OUTBOX_LATE_SECONDS = 60;
/** A table of queues or consumers with more rows than this leaves out those that have only zeros. */
const MOST_ROWS = 24;
/** The same for the services that are ready, and the kinds of sagas of which none is open. */
const MOST_PARTS = 12;
const NONE_OPEN = 'none open';

/** The data that `tradewind status` prints. The fields of a component that does not answer are missing. */
export interface PlatformSummary extends Partners, Observation {
  gateway?: string;
  /** The process id, if the platform runs on this machine. */
  pid?: number;
  /** The name of the system, and what it counts by state. */
  system?: string | undefined;
  counts?: Record<string, Record<string, number>> | undefined;
  /** The open sagas by state, for a system without a `counts` route. Null while a saga's service does not answer. */
  openSagas?: Record<string, Record<string, number> | null> | undefined;
  /** A new or shorter retention that deletes nothing yet. */
  pendingRetention?: PendingPeriod;
  queues?: QueueDepth[];
  /** The lag of each consumer group, and its parked records if the processes report them. */
  groups?: { group: string; lag: number; parked?: number }[];
  brokers?: { log: string; tasks: string };
  /** The report of each process, if the admin ports can be reached. */
  processes?: ServiceProcessReport[];
  /** In a cluster, the Deployments of all releases in the namespace. */
  releases?: ReleasedWorkload[];
  /** In a cluster, the PostgreSQL that CloudNativePG runs, with its backups. */
  postgres?: PostgresSummary[];
  /** In a cluster, the nodes whose loss would stop writes or sagas. */
  singleNodes?: SingleNode[];
}

/** Lists each source among the consumer groups, with the lag that its service reports. */
export function addSourceLags(summary: PlatformSummary): PlatformSummary {
  const { sources, groups = [] } = summary;
  if (!sources) return summary;
  const others = groups.filter(({ group }) => !sources.some((each) => each.group === group));
  const reading = sources.flatMap(({ group, lag }) =>
    group === undefined || lag === undefined ? [] : [{ group, lag }],
  );
  return { ...summary, groups: [...others, ...reading] };
}

/** Adds the process reports, and each consumer group's parked records. The groups of old versions of views are left out. */
export function addProcesses(summary: PlatformSummary, processes: ServiceProcessReport[]): PlatformSummary {
  const reports = processes.flatMap((each) => ('error' in each ? [] : [each]));
  const [consumers, started] = [reports.flatMap((each) => each.consumers), reports.filter(({ ready }) => ready)];
  const groups = summary.groups?.flatMap((each) => {
    const parked = consumers.filter(({ name }) => name === each.group).map((told) => told.parked);
    if (parked.length > 0) return { ...each, parked: Math.max(...parked) };
    return isRetiredGroup(each.group, started) ? [] : each;
  });
  const overdue = reports.flatMap((each) => each.overdue);
  return { ...summary, ...(groups && { groups }), ...(overdue.length > 0 && { overdue }), processes };
}

/** Adds the releases of a namespace, and the states of the services that the gateway does not report on. */
export function addReleases(summary: PlatformSummary, releases: ReleasedWorkload[]): PlatformSummary {
  if (releases.length === 0) return summary;
  const services = { ...summary.services };
  for (const { name, ready } of releases)
    if (!['gateway', 'console', 'serve'].includes(name)) services[name] ??= ready > 0 ? 'ready' : 'unready';
  const missing = findMissing(releases);
  return { ...summary, ...(summary.services && { services }), releases, ...(missing.length > 0 && { missing }) };
}

/**
 * Formats the status as text. The verdict comes last, where a terminal leaves it in view.
 * @param now epoch milliseconds
 */
export function formatPlatformSummary(summary: PlatformSummary, now: number): string {
  const { services, queues, groups, processes, releases, postgres, singleNodes = [] } = summary;
  return [
    formatHead(summary),
    ...(releases ? [formatReleases(releases)] : []),
    ...(postgres ? [formatPostgres(postgres, now)] : []),
    ...(services ? [formatServices(services)] : []),
    ...formatDelays(summary, now),
    ...(queues ? [formatQueues(queues)] : []),
    ...(groups ? [formatGroups(groups)] : []),
    ...(processes ? [formatProcessReports(processes, now)] : []),
    ...describePartners({ stoodInFor: summary.stoodInFor }),
    [...describeLostEvents(summary), ...singleNodes.map(describeSingleNode)].join('\n'),
    // PostgreSQL's troubles are also told while the gateway does not answer, as after the loss of a cluster.
    services
      ? formatVerdict(summary, now)
      : (postgres ?? []).flatMap((each) => listPostgresTroubles(each, now)).join('\n'),
  ]
    .filter(Boolean)
    .join('\n\n');
}

function formatHead({ gateway, pid, brokers, services, system, counts, openSagas = {} }: PlatformSummary): string {
  const counted = [
    ...Object.entries(counts ?? { counts }).map(([name, each]) => [name, formatCounts(each, 'none')] as const),
    ...shortenSagas(Object.entries(openSagas).map(([name, each]) => [`saga ${name}`, formatCounts(each, NONE_OPEN)])),
  ];
  return formatFields({
    system,
    gateway: gateway && (pid === undefined ? gateway : `${gateway} (pid ${pid})`),
    brokers: brokers && `log on ${brokers.log}, tasks on ${brokers.tasks}`,
    ...(services && Object.fromEntries(counted)),
  });
}

function shortenSagas(rows: [string, string][]): [string, string][] {
  const busy = rows.filter(([, counts]) => counts !== NONE_OPEN);
  if (rows.length <= MOST_PARTS || busy.length === rows.length) return rows;
  return [...busy, ['sagas', `${rows.length - busy.length} of ${rows.length} kinds have ${NONE_OPEN}`]];
}

function formatServices(services: Record<string, string>): string {
  return formatBusyRows(['SERVICE', 'STATE'], Object.entries(services), {
    most: MOST_PARTS,
    usual: 'ready',
    rest: 'services are ready',
  });
}

function formatReleases(workloads: ReleasedWorkload[]): string {
  const rows = [...Map.groupBy(workloads, ({ release }) => release)].map(([release, own]) => [
    release,
    own.map(({ name, ready, wanted }) => `${name} ${ready}/${wanted}`).join(', '),
  ]);
  return formatTable(['RELEASE', 'READY PODS'], rows);
}

function formatQueues(queues: QueueDepth[]): string {
  const rows = queues.map(({ queue, ready, unsettled, retrying, dead }) => [
    shortenQueueName(queue),
    ...[ready, unsettled, retrying, dead].map((count) => (count === null ? 'unknown' : formatNumber(count))),
  ]);
  return formatBusyRows(['QUEUE', 'READY', 'UNSETTLED', 'WAITING', 'DEAD'], rows, {
    usual: '0',
    rest: 'queues are empty',
  });
}

function formatGroups(groups: NonNullable<PlatformSummary['groups']>): string {
  const told = groups.some(({ parked }) => parked !== undefined);
  const rows = groups.map(({ group, lag, parked }) => [
    group,
    formatNumber(lag),
    ...(parked === undefined ? [] : [formatNumber(parked)]),
  ]);
  return formatBusyRows(['CONSUMERS', 'BEHIND', ...(told ? ['PARKED'] : [])], rows, {
    usual: '0',
    rest: 'consumers are up to date',
  });
}

/** A long table leaves out the rows whose cells are all `usual`, and counts them in a sentence that ends with `rest`. */
function formatBusyRows(
  heads: string[],
  rows: string[][],
  { most = MOST_ROWS, usual, rest }: { most?: number; usual: string; rest: string },
): string {
  const busy = rows.filter(([, ...cells]) => cells.some((cell) => cell !== usual));
  if (rows.length <= most || busy.length === rows.length) return formatTable(heads, rows);
  const others = `${rows.length - busy.length} of ${rows.length} ${rest}; --json lists all.`;
  return busy.length === 0 ? others : `${formatTable(heads, busy)}\n${others}`;
}

function formatCounts(counts: Record<string, number> | null | undefined, none: string): string {
  if (!counts) return 'cannot be counted now';
  return (
    Object.entries(counts)
      .filter(([, n]) => n > 0)
      .map(([name, n]) => `${formatNumber(n)} ${name}`)
      .join(', ') || none
  );
}

/** Events that are gone cannot be brought back, so they stay out of the verdict. */
function describeLostEvents({ gaps = [] }: PlatformSummary): string[] {
  return gaps.filter(({ kind }) => kind !== 'not-current').map((gap) => describeGap(gap.view, gap));
}

/** Lists the incidents, as the console does, and then the troubles of the installation, which only the command line sees. */
function formatVerdict(summary: PlatformSummary, now: number): string {
  const { releases, missing, postgres = [], processes = [], sources = [], pendingRetention } = summary;
  const lines = [
    ...findIncidents(summary, now).map((incident) => escapeControls(describeIncident(incident))),
    ...(releases ? describeMissing(missing) : describePartners({ missing })),
    ...postgres.flatMap((each) => listPostgresTroubles(each, now)),
    ...(pendingRetention ? [describePending(pendingRetention)] : []),
    ...processes.flatMap(troublesOf),
    ...sources.flatMap(({ warnings = [] }) => warnings),
  ];
  return lines.join('\n') || 'Every service is ready.';
}

function troublesOf(report: ServiceProcessReport): string[] {
  if ('error' in report) return [`The process ${report.process} gives no report: ${report.error}.`];
  const { process, service, ready, missing, calls, outbox } = report;
  // A passive gateway takes no requests, which is as it should be.
  const isStandby = missing.some(({ reason }) => reason === 'standby');
  const troubles = [
    ...(ready || isStandby ? [] : ['is not ready']),
    ...calls.flatMap((each) =>
      each.breaker === 'closed' && each.ejected.length === 0 ? [] : `has trouble calling ${each.service}`,
    ),
    ...(outbox.some(({ oldestSeconds }) => oldestSeconds > OUTBOX_LATE_SECONDS)
      ? ['does not get its outbox published']
      : []),
  ];
  return troubles.map((trouble) => `In the process ${process}, ${service} ${trouble}.`);
}
