import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { textLine } from '@tradewind/chassis/http/fields.ts';
import { Problem, type ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { shareRead } from '@tradewind/chassis/share-read.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { Gauge } from 'prom-client';
import { z } from 'zod';
import { queuesOf } from '../../commands/queues.ts';
import { failureLevels } from '../../commands/dead-letters/failures.ts';
import type { CreatedPart } from '../../parts/part.ts';
import type { DeclaredService } from '../../services/service.ts';
import { changeState } from './known-states.ts';
import { workerListSchema, workerReportSchema, type WorkerReport } from './schemas.ts';
import { probingOf, stateLevels, STATUSES, statusOf, type WorkerState } from './state.ts';

/** A service's workers and hand-written handlers, by their queues. */
interface Workers {
  service: string;
  queues: string[];
  store: EventStore;
  runtime: ServiceRuntime;
}

const problems: ProblemKinds = {
  'worker-unknown': {
    status: 404,
    title: 'The service has no such worker',
    help: 'A worker has the name of its queue. `tradewind workers list` shows the names.',
  },
};

/** Creates the routes by which operators see, pause and resume a service's workers, and the gauge of their states. */
export function createWorkerStates(
  declared: DeclaredService,
  store: EventStore | undefined,
  runtime: ServiceRuntime,
): CreatedPart {
  const [{ name: service, needs }, queues] = [declared, workerQueuesOf(declared)];
  if (!needs.store || !store || queues.length === 0) return {};
  const workers = { service, queues, store, runtime };
  registerGauge(workers);
  return { routes: [listRoute(workers), pauseRoute(workers), resumeRoute(workers)], problems };
}

/** Lists the queues of a service's workers and hand-written handlers, which can be paused. */
export function workerQueuesOf({ contract, parts }: DeclaredService): string[] {
  return parts
    .filter(({ kind }) => kind === 'worker' || kind === 'handler')
    .flatMap((part) => queuesOf({ handles: [], queues: [], ...part.needs?.(contract) }))
    .map(({ name }) => name);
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
  const { service, queues, store } = workers;
  return defineRoute({
    ...describe(workers, 'list', `Whether each worker of ${service} is running, probing or paused.`),
    method: 'GET',
    responses: { 200: { description: 'Hand-written handlers are listed too.', schema: workerListSchema } },
    problems: [],
    async handle() {
      const stored = await stateLevels.readAll(store, queues);
      const reports = queues.map((queue, at) => reportOn(workers, queue, stored[at]?.data ?? {}));
      return { status: 200, body: { workers: await Promise.all(reports) } };
    },
  });
}

function pauseRoute(workers: Workers): Route {
  const { clock, logger } = workers.runtime;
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
      const paused = { by: formatCaller(caller), since: clock.now(), ...(reason !== undefined && { reason }) };
      const { state, isChanged } = await change(workers, worker, (old) =>
        old.paused ? undefined : { ...old, paused },
      );
      if (isChanged) logger.info({ worker, by: paused.by, reason, ...traceFields(traceparent) }, 'a worker was paused');
      return { status: 200, body: await reportOn(workers, worker, state) };
    },
  });
}

function resumeRoute(workers: Workers): Route {
  const { logger } = workers.runtime;
  return defineRoute({
    ...describe(workers, 'resume', `Resume a worker of ${workers.service}. Its commands go on within 30 s.`),
    method: 'POST',
    body: z.strictObject({ worker: textLine(255) }),
    responses: { 200: { description: 'A worker that is not paused stays as it is.', schema: workerReportSchema } },
    problems: ['worker-unknown'],
    async handle({ body: { worker }, caller, traceparent }) {
      const { state, isChanged } = await change(workers, worker, (old) => old.paused && { ...old, paused: undefined });
      if (isChanged)
        logger.info({ worker, by: formatCaller(caller), ...traceFields(traceparent) }, 'a worker was resumed');
      return { status: 200, body: await reportOn(workers, worker, state) };
    },
  });
}

/** @throws Problem `worker-unknown` */
function change(workers: Workers, worker: string, decide: Parameters<typeof changeState>[2]) {
  if (!workers.queues.includes(worker))
    throw new Problem('worker-unknown', `${workers.service} has no worker ${worker}.`);
  return changeState(workers, worker, decide);
}

async function reportOn({ store, runtime }: Workers, worker: string, state: WorkerState): Promise<WorkerReport> {
  if (state.paused) {
    const { by, since, reason } = state.paused;
    return { worker, status: 'paused', since: new Date(since).toISOString(), by, ...(reason && { reason }) };
  }
  const probing = probingOf(state, runtime.clock.now());
  if (!probing) return { worker, status: 'running' };
  const { data: failure } = await failureLevels.read(store, unscopedId(probing.key));
  const since = new Date(probing.since).toISOString();
  return { worker, status: 'probing', since, ...(failure && { lastError: failure.error }) };
}

function registerGauge({ queues, store, runtime: { clock, metrics } }: Workers): void {
  const read = shareRead(clock, () => stateLevels.readAll(store, queues));
  new Gauge({
    name: 'worker_state',
    help: 'Is 1 for the state of a worker: running, probing a provider that is down, or paused. All processes report the same.',
    labelNames: ['worker', 'state'],
    registers: [metrics],
    async collect() {
      const stored = await read();
      this.reset();
      stored?.forEach(({ data }, at) => {
        for (const state of STATUSES)
          this.set({ worker: queues[at], state }, Number(statusOf(data, clock.now()) === state));
      });
    },
  });
}
