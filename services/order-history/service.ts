import { storeUnreadyReasons } from '@tradewind/chassis/service.ts';
import { events } from '@tradewind/contracts/catalogue.ts';
import { orderHistory } from '@tradewind/contracts/order-history.ts';
import { count } from '@tradewind/chassis/config.ts';
import { correlationKey } from '@tradewind/log/correlation-key.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { parkingRoutes } from '@tradewind/log/parking/routes.ts';
import { RebuildWorker } from '@tradewind/views/rebuild/worker.ts';
import { part, port, service, settings } from 'tradewind';
import { measureReads } from './http/metrics.ts';
import { operatorRoutes } from './http/operator-routes.ts';
import { orderRoutes } from './http/order-routes.ts';
import { problems } from './http/problems.ts';
import { historyRebuildRoutes } from './http/rebuild-routes.ts';
import { HISTORY_GROUP, startHistoryConsumer } from './messaging/history-consumer.ts';
import { createReadModelMetrics } from './messaging/metrics.ts';
import { Projector } from './messaging/projector.ts';
import { createParkingFilter, createSetAsideFilter } from './messaging/record-filter.ts';
import { measureStaleness } from './messaging/staleness.ts';
import { VersionWaiters } from './messaging/version-waiters.ts';
import { DurableReadModel } from './read-model/memory/generations.ts';
import { memoryReadModel } from './read-model/memory/read-model.ts';
import { migrate } from './read-model/postgres/migrate.ts';
import { openPostgresReadModel } from './read-model/postgres/read-model.ts';
import { registerRebuildMetrics } from './rebuild/metrics.ts';
import { rebuildable } from './rebuild/rebuild.ts';

export const readModel = port('read-model', {
  database: 'service',
  migrate,
  open: ({ url, watch }) => openPostgresReadModel({ url, watch }),
  simulate: ({ durable }) => memoryReadModel(durable(() => new DurableReadModel())),
});

const historySettings = settings({
  PATIENCE_MS: count.default(2_000).describe('How long a read waits for the `minVersion` that it asks for'),
  BATCH: count.default(1_000).describe('Most records folded in one transaction'),
});

/**
 * The part that folds the log into the live read model. It provides the `VersionWaiters`, which wake a waiting read
 * when its order has reached the wanted version.
 */
const projection = part({
  uses: [readModel, historySettings],
  reads: Object.values(events),
  leavesSealed: true,
  groups: [{ name: HISTORY_GROUP, parks: true }],
  create({ log, lot, runtime, use }) {
    const model = use(readModel);
    const arrivals = new VersionWaiters();
    const countChanges = createReadModelMetrics(runtime.metrics);
    const parking = new Parking({ lot, group: HISTORY_GROUP, key: correlationKey, ...runtime });
    const projector = new Projector(
      model,
      log,
      (changes) => {
        arrivals.notify(changes);
        countChanges(changes);
      },
      createParkingFilter(parking),
    );
    const measured = { ...log, subscribe: measureStaleness(log, runtime) };
    const batch = use(historySettings).BATCH;
    return {
      value: arrivals,
      routes: parkingRoutes({ lot, group: HISTORY_GROUP, operation: 'History', ...runtime }),
      start: () => startHistoryConsumer({ log: measured, projector, parking, batch, ...runtime }),
      unreadyReasons: () => storeUnreadyReasons(model),
      positions: { group: HISTORY_GROUP, list: () => model.positions(), forget: () => model.generations.clear() },
    };
  },
});

/**
 * The part with the read routes. A read asks the orders service for the events that the view lacks. If no address of
 * that service is configured, the read shows the view as it is.
 */
const reads = part({
  uses: [readModel, historySettings, projection],
  calls: [{ service: 'orders', optional: true }],
  create({ http, runtime: { clock, logger, metrics }, use }) {
    if (!http) logger.warn({}, 'ORDERS_URL is not set: a read without minVersion may miss a recent write');
    const model = use(readModel);
    const waiting = { arrivals: use(projection), readTimeoutMs: use(historySettings).PATIENCE_MS };
    return {
      routes: [
        ...orderRoutes({ model, http, clock, ...waiting, metrics: measureReads(metrics) }),
        ...operatorRoutes({ model }),
      ],
      problems,
    };
  },
});

const rebuild = part({
  uses: [readModel],
  create({ log, lot, runtime, use }) {
    const { generations } = use(readModel);
    const model = rebuildable(generations, log, { filter: createSetAsideFilter(lot, HISTORY_GROUP) });
    const rebuilding = new RebuildWorker(model, { log, lot, group: HISTORY_GROUP, ...runtime });
    registerRebuildMetrics(runtime.metrics, generations, rebuilding, runtime.clock);
    return {
      routes: historyRebuildRoutes(rebuilding, generations),
      start() {
        rebuilding.start();
        return [rebuilding];
      },
    };
  },
});

/** The service that serves orders and their audit trails to readers, folded from all topics of the log. */
export default service(orderHistory, [projection, reads, rebuild], { correlatedBy: 'orderId' });
