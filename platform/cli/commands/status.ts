import { findIncidents, findUnready } from '@tradewind/console/incidents/find.ts';
import { observeParts, readReadiness } from '@tradewind/console/incidents/observe.ts';
import { partsIn } from '@tradewind/console/system-parts.ts';
import type { Grace } from '@tradewind/core/retention/runtime/grace.ts';
import type { SagaList } from '@tradewind/core/sagas/inspection/schemas.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { readPlacement } from '@tradewind/kubernetes/placement.ts';
import { readHealth } from '@tradewind/kubernetes/postgres/health.ts';
import { readClusters } from '@tradewind/kubernetes/postgres/resources.ts';
import { readReleases } from '@tradewind/kubernetes/releases.ts';
import { findSingleNodes } from '@tradewind/kubernetes/single-nodes.ts';
import type { Log } from '@tradewind/log/port.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import type { Command } from 'commander';
import { toGet, useApi, type ApiCaller, type OperatorApi } from '../api.ts';
import { colourStates } from '../colour-states.ts';
import { addCommand } from '../command-help.ts';
import { useBrokers } from '../installation/connect.ts';
import { findInstallation } from '../installation/find.ts';
import type { Installation, Description } from '../installation/installation.ts';
import { runCommandInCluster } from '../installation/job.ts';
import {
  addProcesses,
  addReleases,
  addSourceLags,
  formatPlatformSummary,
  type PlatformSummary,
} from '../platform-summary.ts';
import { summarizePostgres } from '../postgres-summary.ts';
import { readProcessReports } from '../process-reports.ts';
import { fetchRoutes, type ServedRoute } from '../served-routes.ts';
import { firstLine, UserError, writeResult, type CommandContext } from '../terminal.ts';

/** The routes are fetched once, since their document has megabytes in a large system. */
type Routes = Promise<ServedRoute[]>;

/** `tradewind status`: shows readiness, counts, queue depths and consumer lag. */
export function status(program: Command, context: CommandContext): void {
  addCommand(program, 'status', {
    summary: 'show whether the services are ready, with queue depths and consumer lag',
    description:
      'Shows whether each service is ready, the counts that the system declares (or else its open sagas), what sagas wait for and how many have timed out, queue depths, consumer lag, and the state of each process. In a cluster it shows all releases of the namespace, the age of the last backup, and each node whose loss would stop work. If the gateway or a broker does not answer, it shows the rest. The last lines name each cause of trouble, what it holds up, and its cure.',
    examples: ['status', 'status --json | jq .services', 'status && echo all ready'],
    exits: { 0: 'every service is ready', 1: 'a service is not ready' },
  }).action(async (_: object, command: Command) => {
    await using installation = findInstallation(command, context);
    await showStatus(installation, command, context);
  });
}

async function showStatus(installation: Installation, command: Command, context: CommandContext): Promise<void> {
  const { json } = command.opts<{ json?: true }>();
  const { cluster } = installation;
  const asking = cluster
    ? askCluster(cluster, context)
    : askServices(await installation.describe(), { installation, command, terminal: context });
  const [processes, ...parts] = await Promise.allSettled([readProcessReports(installation), ...asking]);
  if (cluster && context.interrupted().aborted) return;
  const joined = parts.reduce<PlatformSummary>(
    (all, part) => (part.status === 'fulfilled' ? { ...all, ...part.value } : all),
    {},
  );
  const summary = addSourceLags(joined);
  // The process reports are optional, since not every user can reach the admin ports.
  const all = processes.status === 'fulfilled' ? addProcesses(summary, processes.value) : summary;
  // For a cluster, the exit code is set already.
  if (!cluster && findUnready(all).length > 0) context.exit(1);
  // Each entry of `counts` is repeated at the top level of the JSON, so that `jq .bookings` works.
  if (Object.keys(all).length > 0)
    writeResult(context, json, { ...all.counts, ...all, incidents: findIncidents(all, Date.now()) }, () =>
      colourStates(context, formatPlatformSummary(all, Date.now())),
    );
  const failures = parts.flatMap((part) => (part.status === 'rejected' ? [firstLine(part.reason)] : []));
  if (failures.length > 0) throw new UserError(failures.join('; '));
}

function askCluster(cluster: Cluster, context: CommandContext): Promise<PlatformSummary>[] {
  return [readSummaryInCluster(cluster, context), readPostgres(cluster), readSingleNodes(cluster)];
}

function askServices(description: Description, caller: ApiCaller): Promise<PlatformSummary>[] {
  return [askGateway(description, caller), askBrokers(caller.installation)];
}

function askGateway(description: Description, caller: ApiCaller): Promise<PlatformSummary> {
  const { pid, stoodInFor, missing } = description;
  return useApi(
    caller,
    async (api) => {
      // Readiness is asked first: the other questions can keep a large system so busy that its services answer too late.
      const readiness = readReadiness((await api.send({ method: 'GET', path: '/health/ready' })).body);
      const routes = fetchRoutes(api);
      const [counts, observed, pendingRetention] = await Promise.all([
        describeCounts(api, routes, description),
        routes.then((all) => observeParts(toGet(api), partsIn(all))).catch(() => undefined),
        fetchPendingRetention(api, routes).catch(() => undefined),
      ]);
      return {
        gateway: api.origin,
        ...(pid !== undefined && { pid }),
        ...readiness,
        ...counts,
        stoodInFor,
        missing,
        ...observed,
        ...(pendingRetention && { pendingRetention }),
      };
    },
    { retryWindowMs: 0 },
  );
}

function askBrokers(installation: Installation): Promise<PlatformSummary> {
  return useBrokers(installation, async ({ log, tasks }) => {
    const [queues, groups] = await Promise.all([tasks.depths(), readLags(log)]);
    return { queues, groups, brokers: { log: log.features.adapter, tasks: tasks.features.adapter } };
  });
}

/**
 * Runs `tradewind status --json` as a Job in the cluster, and parses its output. The Job itself prints why a part of
 * the summary is missing.
 */
async function readSummaryInCluster(cluster: Cluster, context: CommandContext): Promise<PlatformSummary> {
  const lines: string[] = [];
  let code = 0;
  await runCommandInCluster(
    cluster,
    { cronJob: 'operator', args: ['status', '--json'] },
    { ...context, out: (text) => void lines.push(text), exit: (value) => context.exit((code = value)) },
  );
  const ofJob = lines.length === 0 ? {} : (JSON.parse(lines.join('\n')) as PlatformSummary);
  // The releases are optional, since not every user may list Deployments.
  const summary = addReleases(ofJob, await readReleases(cluster).catch(() => []));
  if (code === 0 && findUnready(summary).length > 0) context.exit(1);
  return summary;
}

/** This part is optional, since not every user may list CloudNativePG's resources. */
async function readPostgres(cluster: Cluster): Promise<PlatformSummary> {
  const clusters = await readClusters(cluster).catch(() => []);
  const postgres = await Promise.all(
    clusters.map(async (each) => summarizePostgres(each, await readHealth(cluster, each))),
  );
  return postgres.length > 0 ? { postgres } : {};
}

/** This part is optional too, since not every user may list pods. */
async function readSingleNodes(cluster: Cluster): Promise<PlatformSummary> {
  const singleNodes = await readPlacement(cluster).then(findSingleNodes, () => []);
  return singleNodes.length > 0 ? { singleNodes } : {};
}

/** Fetches the counts from the system's `counts` route. Without such a route, it counts the open sagas. */
async function describeCounts(
  api: OperatorApi,
  routes: Routes,
  { name: system, counts: path }: Description,
): Promise<PlatformSummary> {
  if (path !== undefined) return { system, counts: await fetchCounts(api, path) };
  return { system, counts: {}, openSagas: await countOpenSagas(api, routes).catch(() => undefined) };
}

async function countOpenSagas(api: OperatorApi, routes: Routes): Promise<PlatformSummary['openSagas']> {
  const counted = partsIn(await routes).sagas.map(async (name) => {
    const { status, body } = await api.send({ method: 'GET', path: `/sagas/${name}?limit=0` });
    return [name, status === 200 ? (body as SagaList).counts : null] as const;
  });
  return Object.fromEntries(await Promise.all(counted));
}

/** Finds a new or shorter period that waits. Nothing goes by it before the wait of each service has ended. */
async function fetchPendingRetention(api: OperatorApi, routes: Routes): Promise<Grace['pending']> {
  const periods = (await routes).filter(({ path }) => /^\/log\/[^/{]+\/retention$/.test(path));
  const answers = await Promise.all(periods.map(({ path }) => api.send({ method: 'GET', path })));
  return answers.flatMap(({ body }) => (body as Grace).pending ?? []).sort((a, b) => b.until - a.until)[0];
}

/** Fetches the system's counts; undefined while the service that provides them does not answer. */
async function fetchCounts(api: OperatorApi, path: string): Promise<PlatformSummary['counts']> {
  const { status, body } = await api.send({ method: 'GET', path });
  return status === 200 ? (body as PlatformSummary['counts']) : undefined;
}

async function readLags(log: Log): Promise<{ group: string; lag: number }[]> {
  const groups = await log.groups();
  return Promise.all(groups.sort().map(async (group) => ({ group, lag: await totalLag(log, group) })));
}
