import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { firstOf } from '../../tenants/tenants.ts';
import { isView } from '../../views/declared-view.ts';
import { viewErrors } from '../../views/errors.ts';
import { createReadModel, openReadModel } from '../../views/life-cycle/create.ts';
import type { ReadModel } from '../../views/life-cycle/read-model.ts';
import { readModelRoutes } from '../../views/life-cycle/routes.ts';
import { viewProblems } from '../../views/problems.ts';
import { awaitWrites, readWrites } from '../../views/reading/own-writes.ts';
import { viewSettings } from '../../views/shared-parts.ts';
import { storeOf } from '../definition.ts';
import { codeOf } from './code.ts';
import { isProjection, type Freshness, type Projection } from './definition.ts';
import { Effects } from './effects.ts';
import { orderKey } from './fold.ts';
import { Follower } from './follower.ts';
import { nothingStored } from './stored-projection.ts';
import type { RunningProjection } from './writer.ts';

const problems: ProblemKinds = {
  ...viewProblems,
  'log-incomplete': {
    status: 409,
    title: 'The log has deleted its oldest records',
    help: 'A rebuild would lose the rows of those events. Accept the differences if that is meant.',
  },
};

/** Wires a projection in a process: its writer, and the life cycle that it shares with views. */
export function createProjection(projection: Projection, context: PartContext): CreatedPart<Freshness> {
  checkNeighbours(projection, context);
  const events = projection.handlers.map(({ event }) => event);
  const model = openReadModel(projection, { events, topics: projection.topics, parkingKey: orderKey }, context);
  const store = storeOf(context, projection.definition.into);
  if (!store) return createSimulated(model);
  const running: RunningProjection = {
    ...model,
    projection,
    store,
    code: codeOf(projection, model.service),
    personal: context.personal,
    effects: new Effects(projection, context.tenants),
    onFolded(folded) {
      model.viewMetrics.folded(projection.name, folded);
      model.arrivals.notify([...folded.streams.keys()]);
    },
  };
  return { ...createReadModel(model, new Follower(running)), problems, value: freshnessOf(running, model, context) };
}

/** A simulation runs no SQL, so there a projection has its routes, and folds nothing. */
function createSimulated(model: ReadModel): CreatedPart<Freshness> {
  return {
    routes: readModelRoutes(model, {
      load: async () => nothingStored,
      requestRebuild: async () => nothingStored.rebuild,
    }),
    problems,
    positions: {
      group: model.parking.group,
      list: async () => [],
      builtAt: async () => undefined,
      forget: async () => undefined,
    },
  };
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
  { arrivals, viewMetrics }: ReadModel,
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
    onWaited: (outcome: 'arrived' | 'behind', ms: number) => viewMetrics.waited(name, outcome, ms),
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
