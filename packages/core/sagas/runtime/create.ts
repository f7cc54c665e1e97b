import type { CreatedPart, PartContext } from '../../parts/part.ts';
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
    findOpenSaga: (stream) => findOpenSaga(sagas, stream),
    recovery: { implied: (event) => impliedBySagaEvent(definition, event) },
  };
}

async function findOpenSaga(sagas: Sagas, stream: string): Promise<string | undefined> {
  const { name, title } = sagas.definition;
  if (!stream.startsWith(`${name}-`)) return undefined;
  const id = stream.slice(name.length + 1);
  const { status } = await sagas.load(id);
  return status === 'ended' || status === 'absent' ? undefined : `${title} ${id}`;
}
