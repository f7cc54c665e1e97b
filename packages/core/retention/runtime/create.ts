import { readForGauges } from '@tradewind/chassis/gauge-source.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { Gauge } from 'prom-client';
import { z } from 'zod';
import type { CreatedPart } from '../../parts/part.ts';
import type { DeclaredService } from '../../services/service.ts';
import { asOf, describePending, horizonOf, type Grace } from './grace.ts';
import { createHistoryRoute } from './history-route.ts';
import { graceLevel, planPeriod } from './periods.ts';
import { readOverdueMs } from './progress.ts';

/** Creates what a service with retention serves. The job runs elsewhere, and may not run at all, so the service reports its delay. */
export function createRetention(
  declared: DeclaredService,
  store: EventStore | undefined,
  runtime: ServiceRuntime,
): CreatedPart {
  const { name, retention, needs } = declared;
  if (!retention || !needs.store || !store) return {};
  const readClock = async () => (await store.readClock?.()) ?? runtime.clock.now();
  const readGrace = async () => asOf((await graceLevel.read(store)).data, await readClock());
  registerGauges(runtime, async () => {
    const { inForce, pending } = await readGrace();
    return { pending, overdueMs: await readOverdueMs(store, pending ? inForce : retention, await readClock()) };
  });
  const notePeriod = async () => {
    const { grace, save } = await planPeriod(store, retention, await readClock());
    await save();
    if (grace.pending) runtime.logger.warn({ code: 'declaration-doubtful' }, describePending(grace.pending));
  };
  return {
    routes: [createHistoryRoute(declared, store), createGraceRoute(name, readGrace)],
    start: () => retryOnConflict(runtime, notePeriod).then(() => []),
  };
}

type Figures = Grace & { overdueMs: number };

function registerGauges(runtime: ServiceRuntime, readFigures: () => Promise<Figures>): void {
  const read = readForGauges(runtime, 'retention', readFigures);
  const register = (name: string, help: string, millisecondsOf: (figures: Figures) => number) =>
    new Gauge({
      name,
      help,
      registers: [runtime.metrics],
      async collect() {
        const figures = await read();
        if (figures) this.set(millisecondsOf(figures) / 1_000);
        else this.remove();
      },
    });
  register(
    'retention_pending_until_timestamp_seconds',
    'When a new or shorter retention begins to delete; 0 unless one waits.',
    ({ pending }) => pending?.until ?? 0,
  );
  register(
    'retention_pending_before_timestamp_seconds',
    'The time before which data goes once that wait has ended; 0 unless a retention waits.',
    ({ pending }) => (pending ? horizonOf(pending) : 0),
  );
  register(
    'retention_overdue_seconds',
    'How much older than the retention the data is that its job has not looked at.',
    ({ overdueMs }) => overdueMs,
  );
}

function createGraceRoute(service: string, read: () => Promise<Grace>): Route {
  const pending = z.object({ period: z.string(), until: z.number().meta({ description: 'Epoch milliseconds.' }) });
  const schema = z.object({ inForce: z.string().optional(), pending: pending.optional() });
  return defineRoute({
    method: 'GET',
    path: `/log/${service}/retention`,
    operationId: `get${pascalCase(service)}LogRetention`,
    summary: `The period by which data of ${service} expires, and a shorter one that waits.`,
    tag: 'Log',
    audience: 'public',
    roles: ['operator'],
    responses: { 200: { description: 'The periods.', schema } },
    problems: [],
    handle: async () => ({ status: 200, body: await read() }),
  });
}
