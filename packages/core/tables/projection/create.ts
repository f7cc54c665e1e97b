import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { parkingRoutes } from '@tradewind/log/parking/routes.ts';
import { findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import type { CreatedPart, PartContext, StoredPositions } from '../../parts/part.ts';
import { firstOf } from '../../tenants/tenants.ts';
import { createTenantCheck } from '../../views/consumer/deleted-tenants.ts';
import { groupOf, isView } from '../../views/declared-view.ts';
import { viewErrors } from '../../views/errors.ts';
import { viewProblems } from '../../views/problems.ts';
import { Arrivals } from '../../views/reading/arrivals.ts';
import { awaitWrites, readWrites } from '../../views/reading/own-writes.ts';
import { viewMetrics, viewSettings } from '../../views/shared-parts.ts';
import { storeOf } from '../definition.ts';
import { codeOf } from './changed-code.ts';
import { isProjection, type Freshness, type Projection } from './definition.ts';
import { Effects } from './effects.ts';
import { orderKey } from './fold.ts';
import { Follower } from './follower.ts';
import { projectionProblems, projectionRoutes, toRebuildState } from './routes.ts';
import { askRebuild } from './state.ts';
import { commitChange, type RunningProjection } from './writer.ts';

/** Wires a projection in a process. In a simulation it has its routes, and folds nothing. */
export function createProjection(projection: Projection, context: PartContext): CreatedPart<Freshness> {
  checkNeighbours(projection, context);
  const { runtime, log, lot } = context;
  const [{ service }, { name }] = [context.contract, projection];
  const [store, metrics] = [storeOf(context, projection.definition.into), context.use(viewMetrics)];
  const [group, operation] = [groupOf(service, projection), pascalCase(`${service}-${name}-projection`)];
  const arrivals = new Arrivals(`${service}.${name}`, runtime.clock, context.wakeup ?? localWakeup());
  const events = projection.handlers.map(({ event }) => event);
  const running: RunningProjection | undefined = store && {
    projection,
    code: codeOf(projection, service),
    rebuildsChanged: context.rebuildsChanged,
    checkTenants: createTenantCheck(context),
    expiries: context.expiries,
    personal: context.personal,
    effects: new Effects(projection, context.tenants),
    store,
    log,
    runtime,
    parking: new Parking({ lot, group, key: orderKey, events, ...runtime }),
    onFolded(folded) {
      metrics.folded(name, folded);
      arrivals.notify([...folded.streams.keys()]);
    },
  };
  const follower = running && new Follower(running);
  const described = {
    routes: [
      ...projectionRoutes({ service, projection, operation, running, onAsked: () => follower?.pollSoon() }),
      ...parkingRoutes({ lot, group, operation, ...runtime }),
    ],
    problems: { ...viewProblems, ...projectionProblems },
    positions: storedPositions(group, running),
  };
  if (!running || !follower) return described;
  metrics.add(name, async () => {
    const state = (await running.store.progressOf(name).read())?.state;
    return { rebuild: toRebuildState(state), ...(state?.phase.type === 'whole' && { live: String(state.build) }) };
  });
  return { ...described, value: freshnessOf(running, arrivals, context), start: async () => [await follower.start()] };
}

function checkNeighbours({ name }: Projection, { parts, contract }: PartContext): void {
  if (parts.filter(isView).some((view) => [view.name, view.storedAs].includes(name)))
    refuseDeclaration(`${contract.service} has a view and a projection that are both called ${name}: rename one`);
  const shared = findRepeated(parts.filter(isProjection).flatMap(({ definition }) => [...new Set(definition.fills)]));
  if (shared)
    refuseDeclaration(
      `two projections of ${contract.service} fill ${shared}, and a rebuild of one would empty it: join them`,
    );
}

function freshnessOf(
  { projection, store, runtime }: RunningProjection,
  arrivals: Arrivals,
  context: PartContext,
): Freshness {
  const { name, topics } = projection;
  const progress = store.progressOf(name);
  const waiting = {
    arrivals,
    topics,
    clock: runtime.clock,
    firstTenant: firstOf(context.tenants),
    maxWaitMs: context.use(viewSettings).VIEW_PATIENCE_MS,
    onWaited: (outcome: 'arrived' | 'behind', ms: number) => context.use(viewMetrics).waited(name, outcome, ms),
    versionOf: async (stream: string) => (await progress.versionsOf([stream])).get(stream) ?? 0,
  };
  return {
    awaitWrites: (options) => awaitWrites(readWrites(options.after), options, waiting),
    async currentBuild() {
      const state = (await progress.read())?.state;
      if (state?.phase.type !== 'whole' || state.version < projection.version)
        throw viewErrors.error('view-rebuilding');
      return state.build;
    },
  };
}

/** Lets `tradewind recover` read the positions, and ask for a rebuild if the log has changed beneath them. */
function storedPositions(group: string, running: RunningProjection | undefined): StoredPositions {
  const read = async () => (await running?.store.progressOf(running.projection.name).read())?.state;
  return {
    group,
    list: async () => (await read())?.positions ?? [],
    builtAt: async () => (await read())?.phase.startedAt,
    async forget() {
      if (!running || !(await read())) return;
      const now = running.runtime.clock.now();
      await commitChange(running, async (state) => ({
        state: askRebuild({ ...state, positions: [] }, state.version, now),
      }));
    },
  };
}
