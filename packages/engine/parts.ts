import { createStartRoute, createCancelRoute, createProgressRoute } from '@tradewind/sagas/routes/saga-routes.ts';
import { createSaga } from '@tradewind/sagas/runtime/create.ts';
import { createSagaHost } from '@tradewind/sagas/runtime/host.ts';
import { createSchedule } from '@tradewind/sagas/schedules/create.ts';
import { createProjection } from '@tradewind/tables/projection/create.ts';
import { createExports } from '@tradewind/tables/query/export.ts';
import { createQueryRoute } from '@tradewind/tables/query/route.ts';
import { remnantsRoute } from '@tradewind/tables/remnants-route.ts';
import { createView } from '@tradewind/views/create.ts';
import { ViewMetrics } from '@tradewind/views/metrics.ts';
import { createViewRoute, createTotalsRoute } from '@tradewind/views/reading/routes.ts';
import { createAggregate } from './aggregates/create.ts';
import { createStateRoute, createCommandRoute } from './aggregates/routes.ts';
import { consumeCommands } from './commands/consume.ts';
import { createDispatcher } from './commands/dispatcher.ts';
import { createCounter } from './counter.ts';
import { createIdentify } from './identify/create.ts';
import { createOwnRoute } from './own-routes/create.ts';
import { readOwnEvent } from './programs/messages.ts';
import { openRemote } from './programs/open.ts';
import { createAnswerRoute } from './questions/answer.ts';
import { sendQuestion } from './questions/ask.ts';
import { createReaction } from './reactions/create.ts';
import { createSource } from './sources/create.ts';
import { createWebhook } from './webhooks/create.ts';
import { createWorker } from './workers/create.ts';

/** The code that runs each kind of part. A declaration's `create` calls it through `engine()`. */
export const partsEngine = {
  createDispatcher,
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
