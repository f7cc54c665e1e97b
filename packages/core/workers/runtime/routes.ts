import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { textLine } from '@tradewind/chassis/http/fields.ts';
import { Problem, type ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { z } from 'zod';
import { queuesOf } from '../../commands/queues.ts';
import type { ServiceBacklogs } from '../../commands/runtime/backlog/backlogs.ts';
import type { CreatedPart } from '../../parts/part.ts';
import type { DeclaredService } from '../../services/service.ts';
import { registerWorkerMetrics } from './metrics.ts';
import { liftHolds, setPause, type Pause } from './pause.ts';
import { workerListSchema, workerReportSchema, type WorkerReport } from './schemas.ts';
import { readStandings, type Standing, type WorkerPorts } from './standing.ts';

/** A service's workers and hand-written handlers, by their queues. */
interface Workers extends WorkerPorts {
  service: string;
  queues: string[];
  /** The queues of aggregates, where only the commands of reactions can wait as rows. */
  ofAggregates: string[];
  runtime: ServiceRuntime;
}

const problems: ProblemKinds = {
  'worker-unknown': {
    status: 404,
    title: 'The service has no such worker',
    help: 'A worker has the name of its queue. `tradewind workers list` shows the names.',
  },
};

/** Creates the routes by which operators see, pause and resume a service's workers, and their gauges. */
export function createWorkerStates(
  declared: DeclaredService,
  { store, backlogs }: { store: EventStore | undefined; backlogs: ServiceBacklogs | undefined },
  runtime: ServiceRuntime,
): CreatedPart {
  const { name: service, needs } = declared;
  const queues = workerQueuesOf(declared);
  const ofAggregates = queuesOfKinds(declared, ['aggregate']);
  if (!needs.store || !store || queues.length + ofAggregates.length === 0) return {};
  const workers = { service, queues, ofAggregates, store, backlogs, runtime };
  registerWorkerMetrics(() => readAll(workers), runtime);
  if (queues.length === 0) return { routes: [listRoute(workers)] };
  return { routes: [listRoute(workers), pauseRoute(workers), resumeRoute(workers)], problems };
}

/** Lists the queues of a service's workers and hand-written handlers, which can be paused. */
export function workerQueuesOf(declared: DeclaredService): string[] {
  return queuesOfKinds(declared, ['worker', 'handler']);
}

function queuesOfKinds({ contract, parts }: DeclaredService, kinds: string[]): string[] {
  return parts
    .filter(({ kind }) => kinds.includes(kind))
    .flatMap((part) => queuesOf({ handles: [], queues: [], ...part.needs?.(contract) }))
    .map(({ name }) => name);
}

/** Reads how the workers stand, and each queue of an aggregate in which commands wait. */
async function readAll(workers: Workers): Promise<Standing[]> {
  const { queues, ofAggregates } = workers;
  const standings = await readStandings(workers, [...queues, ...ofAggregates]);
  const waiting = standings.slice(queues.length).filter(({ report, running }) => report.waiting || running > 0);
  return [...standings.slice(0, queues.length), ...waiting.map(toStandingOfAggregate)];
}

function toStandingOfAggregate(standing: Standing): Standing {
  return { ...standing, report: { ...standing.report, isAggregate: true } };
}

/** A worker serves all tenants, so its routes are for operators of the platform. */
function describe({ service }: Workers, verb: 'list' | 'pause' | 'resume', summary: string) {
  return {
    path: `/worker-states/${service}${verb === 'list' ? '' : `/${verb}`}`,
    operationId: `${verb}WorkerStates${pascalCase(service)}`,
    summary,
    tag: 'Workers',
    audience: 'public' as const,
    roles: ['operator'],
  };
}

function listRoute(workers: Workers): Route {
  const { service } = workers;
  return defineRoute({
    ...describe(workers, 'list', `The state of each worker of ${service}, and the commands that wait for it.`),
    method: 'GET',
    responses: {
      200: {
        description: 'Hand-written handlers are listed too, and the queue of an aggregate while commands wait for it.',
        schema: workerListSchema,
      },
    },
    problems: [],
    async handle() {
      const standings = await readAll(workers);
      return { status: 200, body: { workers: standings.map(({ report }) => report) } };
    },
  });
}

function pauseRoute(workers: Workers): Route {
  const { logger } = workers.runtime;
  return defineRoute({
    ...describe(
      workers,
      'pause',
      `Pause a worker of ${workers.service}. Within 5 s, no process begins a further call.`,
    ),
    method: 'POST',
    body: z.strictObject({
      worker: textLine(255),
      reason: textLine(500).optional().meta({ description: 'All operators see it, so write no personal data.' }),
    }),
    responses: { 200: { description: 'A worker that is paused already stays as it is.', schema: workerReportSchema } },
    problems: ['worker-unknown'],
    async handle({ body: { worker, reason }, caller, traceparent }) {
      const by = formatCaller(caller);
      const { report, isChanged } = await changePause(workers, worker, { by, ...(reason && { reason }) });
      if (isChanged) logger.info({ worker, by, reason, ...traceFields(traceparent) }, 'a worker was paused');
      return { status: 200, body: report };
    },
  });
}

function resumeRoute(workers: Workers): Route {
  const { logger } = workers.runtime;
  return defineRoute({
    ...describe(workers, 'resume', `Resume a worker of ${workers.service}. Its commands go on within 5 s.`),
    method: 'POST',
    body: z.strictObject({ worker: textLine(255) }),
    responses: {
      200: {
        description: 'If the worker is not paused, the waits that its provider has asked for end.',
        schema: workerReportSchema,
      },
    },
    problems: ['worker-unknown'],
    async handle({ body: { worker }, caller, traceparent }) {
      const { report, isChanged } = await changePause(workers, worker, undefined);
      if (isChanged)
        logger.info({ worker, by: formatCaller(caller), ...traceFields(traceparent) }, 'a worker was resumed');
      return { status: 200, body: report };
    },
  });
}

/** @throws Problem `worker-unknown` */
async function changePause(
  workers: Workers,
  worker: string,
  pause: Pause | undefined,
): Promise<{ report: WorkerReport; isChanged: boolean }> {
  const { service, queues, store, backlogs } = workers;
  if (!queues.includes(worker)) throw new Problem('worker-unknown', `${service} has no worker ${worker}.`);
  const isChanged = await setPause(store, worker, pause);
  if (!pause && !isChanged) await liftHolds(store, worker);
  backlogs?.of(worker)?.refresh();
  const [standing] = await readStandings(workers, [worker]);
  return { report: standing?.report ?? { worker, status: 'running' }, isChanged };
}
