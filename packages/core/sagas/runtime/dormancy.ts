import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { SagaDefinition } from '../definition.ts';
import { qualifiedName } from '../needs.ts';

const POLL_EVERY_MS = 5_000;

interface Parts extends Pick<ServiceRuntime, 'clock' | 'logger'> {
  isInUse(): Promise<boolean>;
  start(): Promise<Stoppable[]>;
}

/** Whether any process has started a saga of this kind, or has read the log for it. */
export async function isInUse(saga: SagaDefinition, { store, log }: { store: EventStore; log: Log }): Promise<boolean> {
  return (
    (await store.listStreams(`${saga.name}-`, '', 1)).length > 0 || (await log.lag(qualifiedName(saga))).length > 0
  );
}

/**
 * Starts the consumer of a saga that is switched off (`dormant`) as soon as any process uses that saga, so that sagas
 * in flight are never left without a consumer.
 */
export function startWhenInUse({ isInUse, start, clock, logger }: Parts): Stoppable {
  let started: Stoppable[] = [];
  const job = startJob(clock, {
    everyMs: POLL_EVERY_MS,
    async run() {
      if (!(await isInUse())) return;
      started = await start();
      job.cancel();
    },
    onError: (err) => logger.info({ err }, 'a dormant saga cannot tell whether it must read the log'),
  });
  return {
    async stop() {
      await job.stop();
      for (const each of started.reverse()) await each.stop();
    },
  };
}
