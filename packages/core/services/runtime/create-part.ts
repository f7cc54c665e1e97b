import type { CommandRoutePart, StateRoutePart } from '../../aggregates/aggregate-routes.ts';
import type { Aggregate } from '../../aggregates/aggregate.ts';
import { createAggregate } from '../../aggregates/runtime/create.ts';
import { createCommandRoute, createStateRoute } from '../../aggregates/runtime/routes.ts';
import type { dispatcher } from '../../commands/dispatcher.ts';
import type { HandlerPart } from '../../commands/handler.ts';
import { createDispatcher } from '../../commands/runtime/dispatcher.ts';
import type { Identify } from '../../identify/identify.ts';
import { createIdentify } from '../../identify/runtime/create.ts';
import type { CounterPart } from '../../parts/counter.ts';
import { isDeclaredKind, type DeclaredKind } from '../../parts/kinds.ts';
import type { CreatedPart, Part, PartContext, Port, Settings } from '../../parts/part.ts';
import { createCounter } from '../../parts/runtime/counter.ts';
import type { AnswerPart } from '../../questions/answer.ts';
import type { AskPart } from '../../questions/ask.ts';
import { createAnswer } from '../../questions/runtime/answer.ts';
import { createAsk } from '../../questions/runtime/ask.ts';
import type { Reaction } from '../../reactions/reaction.ts';
import { createReaction } from '../../reactions/runtime/create.ts';
import type { OwnRoutePart } from '../../routes/own-route.ts';
import { createOwnRoute } from '../../routes/runtime/create.ts';
import type { SagaRoutePart } from '../../sagas/declared-routes.ts';
import type { sagaHost } from '../../sagas/host.ts';
import { createSagaRoute } from '../../sagas/routes/saga-routes.ts';
import { createSaga } from '../../sagas/runtime/create.ts';
import { createSagaHost } from '../../sagas/runtime/host.ts';
import type { Saga } from '../../sagas/saga.ts';
import type { Schedule } from '../../schedules/part.ts';
import { createSchedule } from '../../schedules/runtime/create.ts';
import { createSource } from '../../sources/runtime/create.ts';
import type { SourcePart } from '../../sources/source.ts';
import { createTables } from '../../tables/create.ts';
import { isTables } from '../../tables/definition.ts';
import { createProjection } from '../../tables/projection/create.ts';
import type { Projection } from '../../tables/projection/definition.ts';
import type { csvExports, QueryRoutePart } from '../../tables/query/declared-route.ts';
import { createExports } from '../../tables/query/export.ts';
import { createQueryRoute } from '../../tables/query/route.ts';
import { createView } from '../../views/create.ts';
import type { TotalsRoutePart, ViewRoutePart } from '../../views/declared-routes.ts';
import type { View } from '../../views/declared-view.ts';
import { ViewMetrics } from '../../views/metrics.ts';
import { createTotalsRoute, createViewRoute } from '../../views/reading/routes.ts';
import type { viewMetrics } from '../../views/shared-parts.ts';
import { createWebhook } from '../../webhooks/runtime/create.ts';
import type { WebhookPart } from '../../webhooks/webhook.ts';
import { createWorker } from '../../workers/runtime/create.ts';
import { createHandler } from '../../workers/runtime/hand-written.ts';
import { WorkerPool } from '../../workers/runtime/pool.ts';
import type { WorkerPart } from '../../workers/worker.ts';

/** The data that a declaration of each kind has. */
interface Declarations {
  settings: Settings;
  port: Port;
  counter: CounterPart;
  guard: typeof dispatcher;
  handler: HandlerPart;
  aggregate: Aggregate;
  'state-route': StateRoutePart;
  'command-route': CommandRoutePart;
  worker: WorkerPart;
  ask: AskPart;
  answer: AnswerPart;
  webhook: WebhookPart;
  source: SourcePart;
  'saga-host': typeof sagaHost;
  saga: Saga;
  'saga-route': SagaRoutePart;
  reaction: Reaction;
  schedule: Schedule;
  metrics: typeof viewMetrics;
  view: View;
  'view-route': ViewRoutePart;
  'totals-route': TotalsRoutePart;
  projection: Projection;
  exports: typeof csvExports;
  'query-route': QueryRoutePart;
  route: OwnRoutePart;
  identify: Identify;
}

/** Creates a part with the value that its declaration promises to `use`. */
type Create<Declared extends Part> = (part: Declared, context: PartContext) => CreatedPart<Declared['provides']>;

/** The code that runs each kind of part. */
const CREATE: { [Kind in DeclaredKind]: Create<Declarations[Kind]> } = {
  settings: () => ({}),
  port: (part, context) => (isTables(part) ? createTables(part, context) : {}),
  counter: ({ definition }, context) => createCounter(definition, context),
  guard: (_, context) => createDispatcher(context, (...given) => new WorkerPool(...given)),
  handler: createHandler,
  aggregate: createAggregate,
  'state-route': createStateRoute,
  'command-route': ({ serves }, context) => createCommandRoute(serves.target, serves.route, context),
  worker: (part, context) => createWorker(part.declaredIn(context.contract.service), context),
  ask: createAsk,
  answer: createAnswer,
  webhook: createWebhook,
  source: createSource,
  'saga-host': (_, context) => createSagaHost(context),
  saga: ({ definition }, context) => createSaga(definition, context),
  'saga-route': createSagaRoute,
  reaction: (part, context) => createReaction(part.definition, part.groupIn(context.contract.service), context),
  schedule: ({ definition }, context) => createSchedule(definition, context),
  metrics: (_, { runtime }) => ({ value: new ViewMetrics(runtime) }),
  view: createView,
  'view-route': ({ serves: { target, route, keyParam } }, { use }) => ({
    routes: [createViewRoute(target, route, use(target), keyParam)],
  }),
  'totals-route': ({ view, serves: { target, route } }, { use }) => ({
    routes: [createTotalsRoute(view, target, route, use(view))],
  }),
  projection: createProjection,
  exports: (_, context) => createExports(context),
  'query-route': ({ serves }, context) => createQueryRoute(serves.target, serves.route, context),
  route: ({ route }, context) => createOwnRoute(route, context),
  identify: ({ definition }, context) => createIdentify(definition, context),
};

/** Instantiates a part, once in each process. A declared part is run by its kind, and a hand-written one by its own `create`. */
export function createPart(part: Part, context: PartContext): CreatedPart {
  if (isDeclared(part)) return createDeclared(part.kind, part, context);
  return part.create?.(context) ?? {};
}

function isDeclared(part: Part): part is Declarations[DeclaredKind] & { kind: DeclaredKind } {
  return isDeclaredKind(part.kind);
}

function createDeclared<Kind extends DeclaredKind>(
  kind: Kind,
  part: Declarations[Kind],
  context: PartContext,
): CreatedPart {
  return CREATE[kind](part, context);
}
