import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { storeUnreadyReasons } from '@tradewind/chassis/service.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { namedSchemaOf } from '@tradewind/declaration/guessed-conversions.ts';
import type { EventName } from '@tradewind/declaration/handled-events.ts';
import type { CreatedPart, PartContext } from '@tradewind/declaration/part.ts';
import { toStoredName } from '@tradewind/declaration/stored-names.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { parkingRoutes } from '@tradewind/log/parking/routes.ts';
import type { Contract } from '@tradewind/messages/contract.ts';
import { describeGuesses, withoutConversions } from '@tradewind/messages/conversions.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { firstOf } from '@tradewind/declaration/tenants/tenants.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type { z } from 'zod';
import { checkDefinition } from './check-definition.ts';
import { parkingKey } from './consumer/fold-or-park.ts';
import { groupOf, type View, type ViewReader, type ViewTypes } from './declared-view.ts';
import type {
  AnyDefinition,
  TotalsDefinition,
  LookupField,
  SortField,
  TextField,
  TotalsOf,
  ViewDefinition,
} from './definition.ts';
import { createFold } from './fold/fold.ts';
import { findDoubtsOfSort } from './indexes/check-indexes.ts';
import { indexesOf } from './indexes/indexes.ts';
import { columnsOf } from './indexes/kinds.ts';
import { viewOutline } from './outline.ts';
import { viewProblems } from './problems.ts';
import { Arrivals } from './reading/arrivals.ts';
import { changesOf, notingReads, withLiveRoutes } from './reading/changes.ts';
import { Reader } from './reading/reader.ts';
import { declareTotals, operatorRowsRoute, readRoute } from './reading/routes.ts';
import { Catalogues } from './rebuild/catalogues.ts';
import { RebuildReconciler } from './rebuild/reconciler.ts';
import { storedPositions } from './rebuild/stored-positions.ts';
import { viewRoutes } from './rebuild/view-routes.ts';
import type { RunningView } from './running-view.ts';
import { viewMetrics, viewSettings } from './shared-parts.ts';
import { viewStore } from './store/declared-port.ts';

const OPTIONS: KnownOptions<AnyDefinition> = {
  from: 'plain',
  row: 'plain',
  key: 'plain',
  by: 'plain',
  sort: 'plain',
  search: 'plain',
  totals: 'plain',
  sql: 'plain',
  version: 'plain',
  on: 'plain',
  formerly: 'plain',
};

const TOTALS: KnownOptions<TotalsDefinition> = { by: 'plain', sum: 'plain' };

/**
 * Declares a view: rows that are folded from events, and that `get` shows by key or as a list.
 * @throws CodedError `declaration-invalid`
 */
export function view<
  C extends Contract,
  Schema extends z.ZodObject,
  Name extends EventName<C>,
  By extends LookupField<z.output<Schema>> = never,
  Sort extends SortField<z.output<Schema>> = never,
  Search extends TextField<z.output<Schema>> = never,
  const Totals extends TotalsOf<z.output<Schema>> = Record<never, never>,
  Key extends string = never,
>(
  name: string,
  definition: ViewDefinition<C, Schema, Name, By, Sort, Search, Totals> & { key: Key | object },
): View<z.output<Schema>, By, { sort: Sort; search: Search; totals: Totals }> & ViewTypes<z.output<Schema>, By, Key>;
export function view(name: string, definition: AnyDefinition): View {
  checkDefinition(name, definition);
  const { row, key, by = [], version = 1 } = definition;
  const doubts = [
    ...reviewOptions(`the view ${name}`, definition, OPTIONS),
    ...Object.values(definition.totals ?? {}).flatMap((each) =>
      reviewOptions(`a total of the view ${name}`, each, TOTALS),
    ),
  ];
  const fold = createFold(name, definition);
  const isPlain = (field: string) => !fold.personal.some(({ path }) => path[0] === field);
  const indexes = indexesOf(definition);
  const totals: Record<string, View['totals'][string]> = {};
  const declared: View = {
    kind: 'view',
    name,
    storedAs: toStoredName('view', name, definition),
    version,
    row: withoutConversions(row) as z.ZodObject,
    keyField: typeof key === 'string' ? key : undefined,
    by,
    indexes,
    columns: definition.sql ? columnsOf(row, Object.keys(row.shape).filter(isPlain)) : undefined,
    totals,
    fold,
    uses: [viewSettings, viewStore, viewMetrics],
    needs: ({ service }) => ({
      reads: fold.events,
      personalRows: fold.personal,
      groups: [{ name: groupOf(service, declared), parks: true }],
    }),
    warnings: () => [
      ...doubts,
      ...describeGuesses([{ name: `the view ${name}`, schema: row }], fold.events.map(namedSchemaOf)),
      ...findDoubtsOfSort(name, definition),
    ],
    outline: ({ service }) => viewOutline(service, declared),
    create: (context) => createView(declared, context),
    get: (route) => withLiveRoutes(declared, readRoute(declared, route)),
  };
  for (const grouping of indexes.totals) totals[grouping.name] = declareTotals(declared, grouping);
  return declared;
}

function createView(declared: View, context: PartContext): CreatedPart<ViewReader> {
  const { runtime, log, lot } = context;
  const { service } = context.contract;
  const { name } = declared;
  const store = context.use(viewStore);
  const metrics = context.use(viewMetrics);
  const group = groupOf(service, declared);
  // All versions of the view share their hints, since a process may read the rows of another version.
  const arrivals = new Arrivals(`${service}.${declared.storedAs}`, runtime.clock, context.wakeup ?? localWakeup());
  const running: RunningView = {
    firstTenant: firstOf(context.tenants),
    view: declared,
    service,
    store,
    log,
    runtime,
    catalogues: new Catalogues(store, declared),
    parking: new Parking({ lot, group, key: parkingKey, events: declared.fold.events, ...runtime }),
    turns: new KeyedQueue(),
    personal: declared.fold.personal.length > 0 ? context.personal : undefined,
    onFolded(folded) {
      metrics.folded(name, folded);
      arrivals.notify(folded.streams.map(({ key }) => key));
    },
  };
  metrics.add(name, () => running.catalogues.own());
  const reconciler = new RebuildReconciler(running);
  const operation = pascalCase(`${service}-${name}-view`);
  const reading = { ...running, store: notingReads(store) };
  const reader = new Reader(reading, {
    arrivals,
    patienceMs: context.use(viewSettings).VIEW_PATIENCE_MS,
    onWaited: (outcome) => metrics.waited(name, outcome),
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
      await reconciler.start();
      return [reconciler];
    },
    unreadyReasons: () => storeUnreadyReasons(store),
  };
}
