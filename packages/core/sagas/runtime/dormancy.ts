import { pollingClock } from '@tradewind/chassis/clock.ts';
import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { SagaDefinition } from '../definition.ts';
import { qualifiedName } from '../needs.ts';

const LOOK_INTERVAL_MS = 5_000;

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
  const stopping = new AbortController();
  const watch = async (): Promise<Stoppable[]> => {
    while (!stopping.signal.aborted) {
      try {
        if (await isInUse()) return await start();
      } catch (error) {
        logger.info({ err: error }, 'a dormant saga cannot tell whether it must read the log');
      }
      await pollingClock(clock).sleep(LOOK_INTERVAL_MS, stopping.signal);
    }
    return [];
  };
  const started = watch();
  return {
    async stop() {
      stopping.abort();
      for (const each of (await started).reverse()) await each.stop();
    },
  };
}
