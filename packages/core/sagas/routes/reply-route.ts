import { requireIdempotencyKey } from '@tradewind/chassis/http/idempotency.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { describeRoute } from '../../http/describe-route.ts';
import type { RouteSpec } from '../../http/route.ts';
import { toLineage, writtenSchema } from '../../http/write-request.ts';
import type { PartContext } from '../../parts/part.ts';
import type { SagaRoutePart } from '../declared-routes.ts';
import type { Sagas } from '../runtime/sagas.ts';
import { acceptOnce } from './accept.ts';
import { giveReply } from './give-reply.ts';

/** Creates the route of `post(path, saga.reply(event))`. */
export function createReplyRoute(
  context: PartContext,
  sagas: Sagas,
  route: RouteSpec,
  { event, reader, owner }: Extract<SagaRoutePart['operation'], { action: 'reply' }>,
): Route {
  const accept = acceptOnce(context);
  const guards = { ...(owner !== undefined && { owner }), ...(route.allow && { allow: route.allow }) };
  return defineRoute({
    ...describeRoute(context, route, `Reply to a ${sagas.definition.title} with ${event.type}.`),
    ...reader.schemas,
    method: 'POST',
    idempotent: true,
    priority: 1,
    responses: { 202: { description: 'The reply has counted, and the saga goes on.', schema: writtenSchema } },
    problems: ['saga-unknown', 'saga-not-asking'],
    handle(request) {
      const key = requireIdempotencyKey(request);
      const { id, data } = reader.read(request, context.runtime.random);
      const onBehalfOf = route.owner === owner ? undefined : asRecord(data)[route.owner ?? ''];
      const reply = { event, data, caller: request.caller, guards, onBehalfOf };
      const cause = toLineage(id, request);
      return accept(key, id, (respond) => giveReply(sagas, id, reply, { cause, respond }), request.requestId);
    },
  });
}
