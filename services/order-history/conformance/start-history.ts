import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { consumerGroups } from '@tradewind/contracts/topology.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { Registry } from 'prom-client';
import type { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import orderHistory from '../service.ts';
import type { PublishedEvent } from './order-events.ts';

export type History = Awaited<ReturnType<typeof startHistory>>;

/** Starts order-history on memory ports. The test plays the services that write events. */
export async function startHistory(clock: VirtualClock, http?: HttpClient) {
  const metrics = new Registry();
  const runtime = { clock, random: seededRandom(1), logger: systemLogger({ level: 'silent' }), metrics };
  const ports = new SystemMemory().portsOf(orderHistory, runtime);
  const { log, lot } = ports;
  if (!log || !lot) throw new Error('order-history needs the log and a parking lot');
  const service = createService(orderHistory, { ...ports, http }, runtime);
  await service.start();
  const isFolded = async (group: string) => (await log.lag(group)).every(({ committed, next }) => committed === next);
  return {
    service,
    lot,
    metrics,
    handler: createServiceHandler(service, runtime),
    /** Publishes events, and waits until both views have read them. */
    async publish(events: PublishedEvent[]): Promise<void> {
      for (const { topic, envelope } of events) await log.publish(topic, [{ key: envelope.partitionkey, envelope }]);
      await clock.until(async () => (await isFolded(consumerGroups.history)) && isFolded(consumerGroups.trail));
    },
    async stop(): Promise<void> {
      await service.stop();
      await log.close();
    },
  };
}
