import { shortenQueueName } from '@tradewind/console/queue-name.ts';
import { describePending, type PendingPeriod } from '@tradewind/core/retention/runtime/grace.ts';
import { describePartners, type Partners } from '@tradewind/core/systems/partners.ts';
import { describeGap, type Gap } from '@tradewind/core/views/life-cycle/gap.ts';
import { describeMissing, findMissing, type ReleasedWorkload } from '@tradewind/kubernetes/releases.ts';
import { describeSingleNode, type SingleNode } from '@tradewind/kubernetes/single-nodes.ts';
import { isRetiredGroup } from '@tradewind/log/view-groups.ts';
import type { QueueDepth } from '@tradewind/tasks/port.ts';
import { formatNeed } from './commands/sagas/format.ts';
import { formatNumber } from './number-format.ts';
import { formatPostgres, listPostgresTroubles, type PostgresSummary } from './postgres-summary.ts';
import { formatProcessReports, type ServiceProcessReport } from './process-reports.ts';
import { formatDelays, listDelayTroubles, type Delays } from './saga-delays.ts';
import { formatFields, formatTable } from './table.ts';

/** An outbox whose oldest row is older than this counts as trouble, as it does for the alert. */
const OUTBOX_LATE_SECONDS = 60;
/** A table of queues or consumers with more rows than this leaves out those that have only zeros. */
const MOST_ROWS = 24;
/** The same for the services that are ready, and the kinds of sagas of which none is open. */
const MOST_PARTS = 12;
const NONE_OPEN = 'none open';

/** The data that `tradewind status` prints. The fields of a component that does not answer are missing. */
export interface PlatformSummary extends Partners, Delays {
  gateway?: string;
  /** The process id, if the platform runs on this machine. */
  pid?: number;
  services?: Record<string, string>;
  /** The name of the system, and what it counts by state. */
  system?: string | undefined;
  counts?: Record<string, Record<string, number>> | undefined;
  /** The open sagas by state, for a system without a `counts` route. Null while a saga's service does not answer. */
  openSagas?: Record<string, Record<string, number> | null> | undefined;
  /** The kinds of sagas of which some need an operator, each with the one that has waited longest, and its last error. */
  needOperator?: { saga: string; count: number; oldest: string; why: string }[];
  /** A new or shorter retention that deletes nothing yet. */
  pendingRetention?: PendingPeriod;
  /** The views and projections that are not whole, or not current. */
  gaps?: (Gap & { view: string })[];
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
  sources?: SourceSummary[];
}

/** The lag of a source's consumer group, or why the source reads nothing. */
export interface SourceSummary {
  source: string;
  group?: string;
  lag?: number;
  fault?: string;
  /** Sentences about records that the source may have missed, and about a group that it shares. */
  warnings?: string[];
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
  return { ...summary, ...(groups && { groups }), processes };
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

/** Services that are not ready, as the gateway sees them. */
export function findUnready({ services = {} }: PlatformSummary): string[] {
  return Object.entries(services).flatMap(([service, state]) => (state === 'ready' ? [] : [service]));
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
    [...describeGaps(summary, false), ...singleNodes.map(describeSingleNode)].join('\n'),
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

/** Rows that stand still need an operator. Events that are gone cannot be brought back, so they stay out of the verdict. */
function describeGaps({ gaps = [] }: PlatformSummary, areUrgent: boolean): string[] {
  return gaps.filter(({ kind }) => (kind === 'not-current') === areUrgent).map((gap) => describeGap(gap.view, gap));
}

function formatVerdict(summary: PlatformSummary, now: number): string {
  const { releases, missing, postgres = [] } = summary;
  const [unready, troubles] = [
    findUnready(summary),
    [
      ...(releases ? describeMissing(missing) : describePartners({ missing })),
      ...describeGaps(summary, true),
      ...postgres.flatMap((each) => listPostgresTroubles(each, now)),
      ...listDelayTroubles(summary, now),
      ...listTroubles(summary),
    ],
  ];
  if (unready.length > 0) return [`Not ready: ${unready.join(', ')}.`, ...troubles].join('\n');
  return troubles.length > 0 ? troubles.join('\n') : 'Every service is ready.';
}

/** Says in a sentence each what the tables show to be wrong, and where to look next. */
function listTroubles({
  needOperator = [],
  queues = [],
  groups = [],
  processes = [],
  sources = [],
  pendingRetention,
}: PlatformSummary): string[] {
  const reports = processes.flatMap((each) => ('error' in each ? [] : [each]));
  const overdue = reports.flatMap((each) => each.overdue);
  const counted = (count: number | null | undefined, noun: string) =>
    `${formatNumber(count ?? 0)} ${noun}${count === 1 ? '' : 's'}`;
  return [
    ...(pendingRetention ? [describePending(pendingRetention)] : []),
    ...processes.flatMap(troublesOf),
    ...[...Map.groupBy(overdue, ({ worker }) => worker)].map(([worker, each]) => {
      const calls = each.reduce((sum, { calls }) => sum + calls, 0);
      return `The worker ${worker} hangs: ${counted(calls, 'call')} ${calls === 1 ? 'is' : 'are'} overdue.`;
    }),
    ...sources.flatMap(({ source, fault }) => (fault ? `The source ${source} reads nothing: ${fault}.` : [])),
    ...sources.flatMap(({ warnings = [] }) => warnings),
    ...groups.flatMap(({ group, parked }) =>
      parked ? `${group} has ${counted(parked, 'parked record')}: tradewind parked list` : [],
    ),
    ...queues.flatMap(({ queue, dead }) =>
      dead ? `${queue} has ${counted(dead, 'dead letter')}: tradewind dead-letters list` : [],
    ),
    ...needOperator.map(
      ({ saga, count, oldest, why }) => `${formatNeed(saga, count)}: tradewind sagas show ${oldest} (${why})`,
    ),
  ];
}

function troublesOf(report: ServiceProcessReport): string[] {
  if ('error' in report) return [`The process ${report.process} gives no report: ${report.error}.`];
  const { process, service, ready, calls, outbox } = report;
  const troubles = [
    ...(ready ? [] : ['is not ready']),
    ...calls.flatMap((each) =>
      each.breaker === 'closed' && each.ejected.length === 0 ? [] : `has trouble calling ${each.service}`,
    ),
    ...(outbox.some(({ oldestSeconds }) => oldestSeconds > OUTBOX_LATE_SECONDS)
      ? ['does not get its outbox published']
      : []),
  ];
  return troubles.map((trouble) => `In the process ${process}, ${service} ${trouble}.`);
}
