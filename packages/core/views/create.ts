import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { storeUnreadyReasons } from '@tradewind/chassis/service.ts';
import type { CreatedPart, PartContext } from '../parts/part.ts';
import { firstOf } from '../tenants/tenants.ts';
import { codeOf } from './code.ts';
import { parkingKey } from './consumer/fold-or-park.ts';
import { copiesRoute } from './copies-route.ts';
import type { View, ViewReader } from './declared-view.ts';
import { measureDurations } from './durations.ts';
import { createReadModel, openReadModel } from './life-cycle/create.ts';
import { changesOf, notingReads } from './reading/changes.ts';
import { Reader } from './reading/reader.ts';
import { operatorRowsRoute } from './reading/routes.ts';
import { Catalogues } from './rebuild/catalogues.ts';
import { ViewReconciler } from './rebuild/reconciler.ts';
import { generationRoutes } from './rebuild/routes.ts';
import type { RunningView } from './running-view.ts';
import { viewSettings } from './shared-parts.ts';
import { viewStore } from './store/declared-port.ts';

/** Wires a view in a process: its writer, its reader, and the life cycle that it shares with projections. */
export function createView(view: View, context: PartContext): CreatedPart<ViewReader> {
  const { name, fold } = view;
  const model = openReadModel(view, { events: fold.events, topics: fold.topics, parkingKey }, context);
  const { arrivals, viewMetrics } = model;
  const store = context.use(viewStore);
  const observeDurations = measureDurations(view, model.runtime.metrics);
  const running: RunningView = {
    ...model,
    view,
    // Reading the code can block the process for a second, which would end the open transactions of a start.
    code: codeOf({ view, service: model.service }),
    store,
    firstTenant: firstOf(context.tenants),
    replacedGroup: view.replaces?.group,
    catalogues: new Catalogues(store, view),
    staleness: viewMetrics.trackStaleness(name),
    turns: new KeyedQueue(),
    personal: fold.personal.length > 0 ? context.personal : undefined,
    onRebuilt: ({ count }) => viewMetrics.rebuilt(name, count),
    onFolded(folded, findRecord) {
      viewMetrics.folded(name, folded);
      observeDurations(folded.rows, findRecord);
      arrivals.notify(folded.streams.map(({ key }) => key));
    },
  };
  const reconciler = new ViewReconciler(running);
  const created = createReadModel(model, reconciler);
  const reading = { ...running, store: notingReads(store) };
  const reader = new Reader(reading, {
    arrivals,
    maxWaitMs: context.use(viewSettings).VIEW_PATIENCE_MS,
    onWaited: (outcome, ms) => viewMetrics.waited(name, outcome, ms),
  });
  return {
    ...created,
    value: reader,
    routes: [
      operatorRowsRoute(view, model.service, reader),
      ...created.routes,
      ...generationRoutes(model, reconciler),
      ...(fold.personal.length > 0 ? [copiesRoute(view, model.service, reader)] : []),
    ],
    changes: changesOf(running),
    unreadyReasons: () => storeUnreadyReasons(store),
  };
}
