import type { CreatedPart, PartContext } from '@tradewind/declaration/part.ts';
import type { SagaDefinition } from '../definition.ts';
import { sagaHost } from '../host.ts';
import { sentCommandFinder } from '../inspection/sent-command.ts';
import { operatorRoutes } from '../routes/operator-routes.ts';
import { sagaProblems } from '../routes/problems.ts';
import { createConsumer } from './consumer.ts';
import { impliedBySagaEvent } from './recovered-event.ts';
import type { Sagas } from './sagas.ts';

export function createSaga(definition: SagaDefinition, context: PartContext): CreatedPart<Sagas> {
  const sagas = context.use(sagaHost).add(definition, definition.subject && context.use(definition.subject));
  context.sagaDirectory?.add(sentCommandFinder(definition, context.store));
  const consumer = createConsumer(context, sagas);
  const routes = definition.operatorRoutes === false ? [] : operatorRoutes(context, sagas);
  const problems = { ...consumer.problems, ...(routes.length > 0 && sagaProblems) };
  return {
    value: sagas,
    start: consumer.start,
    routes: [...consumer.routes, ...routes],
    problems,
    recovery: { implied: (event) => impliedBySagaEvent(definition, event) },
  };
}
