import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { storeUnreadyReasons } from '@tradewind/chassis/service.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { parkingRoutes } from '@tradewind/log/parking/routes.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import type { CreatedPart, PartContext } from '../parts/part.ts';
import { firstOf } from '../tenants/tenants.ts';
import { createTenantCheck } from './consumer/deleted-tenants.ts';
import { parkingKey } from './consumer/fold-or-park.ts';
import { groupOf, type View, type ViewReader } from './declared-view.ts';
import { measureDurations } from './durations.ts';
import { viewProblems } from './problems.ts';
import { Arrivals } from './reading/arrivals.ts';
import { changesOf, notingReads } from './reading/changes.ts';
import { Reader } from './reading/reader.ts';
import { operatorRowsRoute } from './reading/routes.ts';
import { clearParked } from './rebuild/build.ts';
import { Catalogues } from './rebuild/catalogues.ts';
import { RebuildReconciler } from './rebuild/reconciler.ts';
import { storedPositions } from './rebuild/stored-positions.ts';
import { viewRoutes } from './rebuild/view-routes.ts';
import type { RunningView } from './running-view.ts';
import { viewMetrics, viewSettings } from './shared-parts.ts';
import { viewStore } from './store/declared-port.ts';

export function createView(declared: View, context: PartContext): CreatedPart<ViewReader> {
  const { runtime, log, lot } = context;
  const { service } = context.contract;
  const { name } = declared;
  const store = context.use(viewStore);
  const metrics = context.use(viewMetrics);
  const group = groupOf(service, declared);
  // All versions of the view share their hints, since a process may read the rows of another version.
  const arrivals = new Arrivals(`${service}.${declared.storedAs}`, runtime.clock, context.wakeup ?? localWakeup());
  const observeDurations = measureDurations(declared, runtime.metrics);
  const running: RunningView = {
    firstTenant: firstOf(context.tenants),
    checkTenants: createTenantCheck(context),
    expiries: context.expiries,
    rebuildsChanged: context.rebuildsChanged,
    view: declared,
    service,
    store,
    log,
    runtime,
    catalogues: new Catalogues(store, declared),
    parking: new Parking({ lot, group, key: parkingKey, events: declared.fold.events, ...runtime }),
    staleness: metrics.trackStaleness(name),
    turns: new KeyedQueue(),
    personal: declared.fold.personal.length > 0 ? context.personal : undefined,
    onFolded(folded, findRecord) {
      metrics.folded(name, folded);
      observeDurations(folded.rows, findRecord);
      arrivals.notify(folded.streams.map(({ key }) => key));
    },
  };
  metrics.add(name, () => running.catalogues.own());
  const reconciler = new RebuildReconciler(running);
  const operation = pascalCase(`${service}-${name}-view`);
  const reading = { ...running, store: notingReads(store) };
  const reader = new Reader(reading, {
    arrivals,
    maxWaitMs: context.use(viewSettings).VIEW_PATIENCE_MS,
    onWaited: (outcome, ms) => metrics.waited(name, outcome, ms),
  });
  return {
    value: reader,
    routes: [
      operatorRowsRoute(declared, service, reader),
      ...viewRoutes(running, reconciler.worker, operation),
      ...parkingRoutes({ lot, group, operation, ...runtime }),
    ],
    problems: viewProblems,
    changes: changesOf(running, arrivals.commits),
    positions: storedPositions(running),
    async start() {
      await running.parking.join();
      // The view has its own copies of these records by now.
      if (declared.replaces) await clearParked(lot, declared.replaces.group);
      await reconciler.start();
      return [reconciler];
    },
    unreadyReasons: () => storeUnreadyReasons(store),
  };
}
