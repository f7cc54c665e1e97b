import { count, readConfig } from '@tradewind/chassis/config.ts';
import { AcceptQueue } from '@tradewind/chassis/system/accept-queue.ts';
import { taskTopologyOf } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { startLimitsOf, STARTS_IN_FLIGHT, type StartLimits } from '@tradewind/gateway/http/starts.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { z } from 'zod';
import type { Environment } from '../running-system/local-config.ts';

/** A process is behind if a command has waited this long for a slot, while the event loop was this busy. */
const BEHIND = { delayMs: 100, utilization: 0.8, judgedEveryMs: 100 };

export const startsConfig = {
  STARTS_IN_FLIGHT: count
    .default(STARTS_IN_FLIGHT)
    .describe(
      'Requests that start a saga, which a service works on at a time in one process. Further ones [wait in line](/docs/operate/gateway.md#more-starts-than-a-system-can-finish). Raise it together with `PREFETCH`',
    ),
};

/** Finds the routes of a system that start sagas, and reads their limit. @throws CodedError `config-invalid` */
export function readStartLimits({ services }: System, env: Environment): StartLimits {
  return startLimitsOf(services, readConfig(z.object(startsConfig), env).STARTS_IN_FLIGHT);
}

/** Creates `StartLimits.isBehind`. Commands also wait for a slow provider, but that leaves the event loop idle. */
export function watchBacklog({ services }: System, tasks: Tasks, cleanup: AsyncDisposableStack): () => boolean {
  const accepts = new AcceptQueue();
  cleanup.defer(async () => accepts.close());
  const queues = services.flatMap((each) => taskTopologyOf(each).queues);
  let [since, isBusy] = [performance.eventLoopUtilization(), false];
  return () => {
    const { active, idle, utilization } = performance.eventLoopUtilization(since);
    if (active + idle >= BEHIND.judgedEveryMs)
      [since, isBusy] = [performance.eventLoopUtilization(), utilization >= BEHIND.utilization];
    return accepts.isBackedUp || (isBusy && queues.some(({ name }) => (tasks.delayOf?.(name) ?? 0) >= BEHIND.delayMs));
  };
}
