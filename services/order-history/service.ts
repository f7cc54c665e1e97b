import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { storeUnreadyReasons, type Stoppable, type Service, type ServiceRuntime } from '@tradewind/chassis/service.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import { correlationKey } from '@tradewind/log/correlation-key.ts';
import { measureConsumers } from '@tradewind/log/metrics.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import { parkingRoutes } from '@tradewind/log/parking/routes.ts';
import type { Log } from '@tradewind/log/port.ts';
import { operatorRoutes } from './http/operator-routes.ts';
import { orderRoutes } from './http/order-routes.ts';
import { problems } from './http/problems.ts';
import { rebuildRoutes } from './http/rebuild-routes.ts';
import { VersionWaiters } from './messaging/version-waiters.ts';
import { HISTORY_GROUP, startHistoryConsumer } from './messaging/history-consumer.ts';
import { Projector } from './messaging/projector.ts';
import { createParkingFilter } from './messaging/record-filter.ts';
import { createReadModelMetrics } from './messaging/metrics.ts';
import { measureReads } from './http/metrics.ts';
import { measureStaleness } from './messaging/staleness.ts';
import type { ReadModel } from './read-model/port.ts';
import { historyTopics } from './rebuild/catch-up.ts';
import { registerRebuildMetrics } from './rebuild/metrics.ts';
import { RebuildWorker } from './rebuild/rebuild-worker.ts';

/** `lot` is in the same database as `model`. */
export interface OrderHistoryPorts {
  log: Log;
  lot: ParkingLot;
  model: ReadModel;
  /** Reaches orders, for the events that a view lacks. Without it, a read shows the view as it is. */
  http?: HttpClient | undefined;
}

export interface OrderHistorySettings {
  /** How long a read waits for the version it asks for, in ms. Default 2,000. */
  readTimeoutMs: number;
  /** Most records folded in one transaction. Default 1,000. */
  batchSize: number;
}

/** Orders as their readers see them, with an audit trail of each, folded from all topics of the log. */
export function orderHistory(
  ports: OrderHistoryPorts,
  world: ServiceRuntime,
  settings: Partial<OrderHistorySettings> = {},
): Service {
  const { log, lot, model, http } = ports;
  const { readTimeoutMs = 2_000, batchSize = 1_000 } = settings;
  const arrivals = new VersionWaiters();
  const count = createReadModelMetrics(world.metrics);
  const parking = new Parking({ lot, group: HISTORY_GROUP, key: correlationKey, ...world });
  const projector = new Projector(
    model,
    log,
    (changes) => {
      arrivals.notify(changes);
      count(changes);
    },
    createParkingFilter(parking),
  );
  const subscribe = measureConsumers({ ...log, subscribe: measureStaleness(log, world) }, world);
  const rebuilding = new RebuildWorker({ ...ports, ...world });
  registerRebuildMetrics(world.metrics, rebuilding, world.clock);
  let running: Stoppable[] = [];
  return {
    name: 'order-history',
    problems,
    routes: [
      ...orderRoutes({
        model,
        http,
        arrivals,
        clock: world.clock,
        readTimeoutMs,
        metrics: measureReads(world.metrics),
      }),
      ...operatorRoutes({ model }),
      ...rebuildRoutes({ rebuilding }),
      ...parkingRoutes({ lot, group: HISTORY_GROUP, operation: 'History', ...world }),
    ],
    async start() {
      await log.ensureTopics(historyTopics.map((name) => ({ name, partitions: PARTITIONS })));
      running = await startHistoryConsumer({
        log: { ...log, subscribe },
        model,
        projector,
        parking,
        batch: batchSize,
        ...world,
      });
      rebuilding.start();
    },
    async stop() {
      await rebuilding.stop();
      for (const each of running.reverse()) await each.stop();
      running = [];
    },
    unreadyReasons: () => storeUnreadyReasons(model),
  };
}
