import { createAggregate } from '../../aggregates/runtime/create.ts';
import { createStateRoute, createCommandRoute } from '../../aggregates/runtime/routes.ts';
import { createDispatcher } from '../../commands/runtime/dispatcher.ts';
import { createIdentify } from '../../identify/runtime/create.ts';
import type { PartContext } from '../../parts/part.ts';
import { createCounter } from '../../parts/runtime/counter.ts';
import { readOwnEvent } from '../../programs/runtime/messages.ts';
import { openRemote } from '../../programs/runtime/open.ts';
import { createAnswerRoute } from '../../questions/runtime/answer.ts';
import { sendQuestion } from '../../questions/runtime/ask.ts';
import { createReaction } from '../../reactions/runtime/create.ts';
import { createOwnRoute } from '../../routes/runtime/create.ts';
import { createStartRoute, createCancelRoute, createProgressRoute } from '../../sagas/routes/saga-routes.ts';
import { createSaga } from '../../sagas/runtime/create.ts';
import { createSagaHost } from '../../sagas/runtime/host.ts';
import { createSchedule } from '../../schedules/runtime/create.ts';
import { createSource } from '../../sources/runtime/create.ts';
import { createProjection } from '../../tables/projection/create.ts';
import { createExports } from '../../tables/query/export.ts';
import { createQueryRoute } from '../../tables/query/route.ts';
import { remnantsRoute } from '../../tables/remnants-route.ts';
import { createView } from '../../views/create.ts';
import { ViewMetrics } from '../../views/metrics.ts';
import { createViewRoute, createTotalsRoute } from '../../views/reading/routes.ts';
import { createWebhook } from '../../webhooks/runtime/create.ts';
import { createWorker } from '../../workers/runtime/create.ts';
import { consumeCommands } from '../../workers/runtime/hand-written.ts';
import { WorkerPool } from '../../workers/runtime/pool.ts';

/** The code that runs each kind of part. A declaration's `create` calls it through `engine()`. */
export const partsEngine = {
  createDispatcher: (context: PartContext) => createDispatcher(context, (...given) => new WorkerPool(...given)),
  consumeCommands,
  createAggregate,
  createStateRoute,
  createCommandRoute,
  createOwnRoute,
  createIdentify,
  createWorker,
  createCounter,
  createReaction,
  createWebhook,
  createSource,
  openRemote,
  readOwnEvent,
  sendQuestion,
  createAnswerRoute,
  createSagaHost,
  createSaga,
  createStartRoute,
  createCancelRoute,
  createProgressRoute,
  createSchedule,
  createView,
  ViewMetrics,
  createViewRoute,
  createTotalsRoute,
  createProjection,
  createQueryRoute,
  createExports,
  remnantsRoute,
};

export type Engine = typeof partsEngine;
