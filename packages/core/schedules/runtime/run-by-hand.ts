import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { requireIdempotencyKey } from '@tradewind/chassis/http/idempotency.ts';
import type { RouteRequest, RouteResponse } from '@tradewind/chassis/http/route.ts';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import { IdempotentResponses } from '@tradewind/event-store/idempotent-responses.ts';
import { runIdByHand } from '../../parts/schedule-names.ts';
import { prepareRun, type RunningSchedule } from './prepare-run.ts';
import { scheduleRunSchema } from './schemas.ts';

/**
 * Runs a schedule once for a request's idempotency key. The answer is stored first, with the command if there is one. The saga
 * starts from that answer, so a request that is repeated after a crash starts the same saga.
 */
export async function runByHand(schedule: RunningSchedule, request: RouteRequest): Promise<RouteResponse> {
  const { definition, context, id } = schedule;
  const { store, runtime } = context;
  const key = requireIdempotencyKey(request);
  const now = runtime.clock.now();
  const response = await new IdempotentResponses(store).respondOnce(key, now, async (keep) => {
    const run = {
      runId: runIdByHand(definition.name, `${id} ${key.scope} ${key.key}`, now),
      at: new Date(now).toISOString(),
    };
    const accepted = { status: 202, body: run };
    await store.append([], { tasks: prepareRun(schedule, run, 'hand').tasks, response: keep(accepted) });
    const by = formatCaller(request.caller);
    runtime.logger.info(
      { schedule: definition.name, runId: run.runId, by, ...traceFields(request.traceparent) },
      'a schedule was run by hand',
    );
    return accepted;
  });
  if ('start' in definition.target)
    await prepareRun(schedule, scheduleRunSchema.parse(response.body), 'hand').start?.();
  return response;
}
