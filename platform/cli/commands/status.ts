import type { Grace } from '@tradewind/core/retention/runtime/grace.ts';
import { waitForHeldWorkers } from '@tradewind/core/sagas/inspection/held-workers.ts';
import type { SagaList } from '@tradewind/core/sagas/inspection/schemas.ts';
import type { Gap } from '@tradewind/core/views/life-cycle/gap.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { readPlacement } from '@tradewind/kubernetes/placement.ts';
import { readHealth } from '@tradewind/kubernetes/postgres/health.ts';
import { readClusters } from '@tradewind/kubernetes/postgres/resources.ts';
import { readReleases } from '@tradewind/kubernetes/releases.ts';
import { findSingleNodes } from '@tradewind/kubernetes/single-nodes.ts';
import type { Log } from '@tradewind/log/port.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import type { Command } from 'commander';
import { useApi, type ApiCaller, type OperatorApi } from '../api.ts';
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
  findUnready,
  formatPlatformSummary,
  type PlatformSummary,
  type SourceSummary,
} from '../platform-summary.ts';
import { summarizePostgres } from '../postgres-summary.ts';
import { readProcessReports } from '../process-reports.ts';
import { toDelays } from '../saga-delays.ts';
import { fetchRoutes, type ServedRoute } from '../served-routes.ts';
import { partsIn } from '../system-names.ts';
import { firstLine, UserError, writeResult, type CommandContext } from '../terminal.ts';
import { withLastErrors } from './sagas/find.ts';
import { formatWhy } from './sagas/format.ts';

/** The routes are fetched once, since their document has megabytes in a large system. */
type Routes = Promise<ServedRoute[]>;

/** `tradewind status`: shows readiness, counts, queue depths and consumer lag. */
export function status(program: Command, context: CommandContext): void {
  addCommand(program, 'status', {
    summary: 'show whether the services are ready, with queue depths and consumer lag',
    description:
      'Shows whether each service is ready, the counts that the system declares (or else its open sagas), what sagas wait for and how many have timed out, queue depths, consumer lag, and the state of each process. In a cluster it shows all releases of the namespace, the age of the last backup, and each node whose loss would stop work. If the gateway or a broker does not answer, it shows the rest. The last lines name what needs attention.',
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
    writeResult(context, json, { ...all.counts, ...all }, () =>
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
      const services = await fetchReadiness(api);
      const routes = fetchRoutes(api);
      const work = Promise.all([readSagaLists(api, routes).catch(() => []), fetchWorkers(api, routes).catch(() => [])]);
      const [counts, needOperator = [], sources = [], pendingRetention, gaps] = await Promise.all([
        describeCounts(api, routes, description),
        work.then((found) => findNeeds(api, ...found)).catch(() => undefined),
        fetchSources(api, routes).catch(() => undefined),
        fetchPendingRetention(api, routes).catch(() => undefined),
        fetchGaps(api, routes).catch(() => []),
      ]);
      return {
        gateway: api.origin,
        ...(pid !== undefined && { pid }),
        services,
        ...counts,
        stoodInFor,
        missing,
        ...(needOperator.length > 0 && { needOperator }),
        ...toDelays(...(await work)),
        ...(sources.length > 0 && { sources }),
        ...(pendingRetention && { pendingRetention }),
        ...(gaps.length > 0 && { gaps }),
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

/** Fetches each service's readiness from the gateway. A gateway that is starting or on standby reports no services. */
async function fetchReadiness(api: OperatorApi): Promise<Record<string, string>> {
  const { body } = await api.send({ method: 'GET', path: '/health/ready' });
  return (body as { services?: Record<string, string> }).services ?? { gateway: 'unready' };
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

/** Reads the counts of each kind of saga whose service answers, with the saga that has needed an operator longest. */
async function readSagaLists(api: OperatorApi, routes: Routes): Promise<SagaList[]> {
  const found = partsIn(await routes).sagas.map(async (saga) => {
    const { status, body } = await api.send({ method: 'GET', path: `/sagas/${saga}?needsOperator=true&limit=1` });
    return status === 200 ? [body as SagaList] : [];
  });
  return (await Promise.all(found)).flat();
}

async function fetchWorkers(api: OperatorApi, routes: Routes): Promise<WorkerReport[]> {
  const found = partsIn(await routes).withWorkers.map(async (service) => {
    const { status, body } = await api.send({ method: 'GET', path: `/worker-states/${service}` });
    return status === 200 ? (body as { workers: WorkerReport[] }).workers : [];
  });
  return (await Promise.all(found)).flat();
}

/** Counts the sagas of each kind that need an operator, and says why the one that has waited longest does. */
async function findNeeds(
  api: OperatorApi,
  lists: SagaList[],
  workers: WorkerReport[],
): Promise<PlatformSummary['needOperator']> {
  const found = lists
    .filter((list) => !waitForHeldWorkers(list, workers))
    .map(async ({ name: saga, needOperator: count = 0, sagas: [oldest] }) => {
      if (!oldest) return [];
      const told = await withLastErrors(api, oldest);
      const why = (told.failure ?? told.lastErrors) ? formatWhy(told) : undefined;
      return [{ saga, count, oldest: oldest.id, why: why ?? `${oldest.needsOperator?.step}: no answer` }];
    });
  return (await Promise.all(found)).flat();
}

/** Asks each source for its lag, since its topic may be on a cluster that only its service reaches. */
async function fetchSources(api: OperatorApi, routes: Routes): Promise<SourceSummary[]> {
  const found = partsIn(await routes).sources.map(async (source) => {
    const { status, body } = await api.send({ method: 'GET', path: `/sources/${source}` });
    return { source, ...(status === 200 ? (body as object) : { fault: 'its service does not answer' }) };
  });
  return Promise.all(found);
}

/** Finds a new or shorter period that waits. Nothing goes by it before the wait of each service has ended. */
async function fetchPendingRetention(api: OperatorApi, routes: Routes): Promise<Grace['pending']> {
  const periods = (await routes).filter(({ path }) => /^\/log\/[^/{]+\/retention$/.test(path));
  const answers = await Promise.all(periods.map(({ path }) => api.send({ method: 'GET', path })));
  return answers.flatMap(({ body }) => (body as Grace).pending ?? []).sort((a, b) => b.until - a.until)[0];
}

/** Asks each view and projection whether it is whole and current. */
async function fetchGaps(api: OperatorApi, routes: Routes): Promise<NonNullable<PlatformSummary['gaps']>> {
  const { views, projections } = partsIn(await routes);
  const found = [...views, ...projections].map(async (view) => {
    const reply = await api.send({ method: 'GET', path: `/views/${view}?brief=true` }).catch(() => undefined);
    const { gaps = [] } = reply?.status === 200 ? (reply.body as { gaps?: Gap[] }) : {};
    return gaps.map((gap) => ({ view, ...gap }));
  });
  return (await Promise.all(found)).flat();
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
