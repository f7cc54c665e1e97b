import { requireIdempotencyKey } from '@tradewind/chassis/http/idempotency.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Caller, type Route } from '@tradewind/chassis/http/route.ts';
import { refuseExpired } from '@tradewind/event-store/horizon.ts';
import { withoutConversions } from '@tradewind/messages/conversions.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import { describeRoute } from '../../http/describe-route.ts';
import { preferredWait } from '../../http/prefer-wait.ts';
import type { RouteSpec } from '../../http/route.ts';
import { dependOn, toLiveRoute } from '../../http/runtime/live/live-route.ts';
import { STREAMS } from '../../http/runtime/live/protocol.ts';
import { shownSchema, toShown } from '../../http/shown-fields.ts';
import {
  checkAllowed,
  ownerBy,
  idParam,
  isVisible,
  toLineage,
  writtenSchema,
  type WriteRequest,
} from '../../http/write-request.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import type { SagaRoutePart } from '../declared-routes.ts';
import { sagaProblems } from './problems.ts';
import {
  cancellationOf,
  isHeld,
  isPastCutoff,
  outcomeOf,
  sentPivotOf,
  stepsAt,
  type SagaState,
} from '../domain/state.ts';
import { pivotsOf } from '../lasting-effects.ts';
import type { Sagas } from '../runtime/sagas.ts';
import { acceptOnce, startOnce } from './accept.ts';
import { createStartCheck } from './check-start.ts';
import { decidedResponse, detailSchema, toReplay, withOutcome } from './outcome.ts';
import { createReplyRoute } from './reply-route.ts';
import { toShownCancellation } from './shown-cancellation.ts';

type Guards = Pick<RouteSpec, 'owner' | 'allow'>;

const progressSchema = z.strictObject({
  id: z.string(),
  status: z.enum(['running', 'completing', 'compensating', 'compensation-failed', 'ended']),
  outcome: z.enum(['confirmed', 'cancelled']).optional().meta({ description: 'Once it is decided.' }),
  reason: z.string().optional(),
  detail: detailSchema,
  steps: z.array(z.string()).meta({ description: 'The steps that it is at.' }),
  input: z.unknown(),
});

function createStartRoute(context: PartContext, sagas: Sagas, route: RouteSpec, reader: WriteRequest): Route {
  const { title: name, id: idField } = sagas.definition;
  const start = startOnce(context, sagas);
  const checkStart = createStartCheck(context, sagas.definition);
  return defineRoute({
    ...describeRoute(context, route, `Start a ${name}.`),
    ...reader.schemas,
    idField,
    method: 'POST',
    idempotent: true,
    priority: 1,
    responses: { 202: { description: 'Started.', schema: writtenSchema }, 200: decidedResponse },
    problems: ['saga-exists'],
    async handle(request) {
      const seconds = preferredWait(request.headers);
      const replay = toReplay(request);
      const audience = { caller: request.caller, tenant: request.tenant, route };
      if (replay) return withOutcome(sagas, replay, seconds, audience);
      const key = requireIdempotencyKey(request);
      const { id, data } = reader.read(request, context.runtime.random);
      checkAllowed(request.caller, route, data);
      const admit = () => checkStart(request.caller, id, data);
      const accepted = await start({
        key,
        id,
        data,
        admit,
        owner: ownerBy(request.caller, route),
        cause: toLineage(id, request),
      });
      // The saga has started, so a failed read must not look like a failed start.
      return seconds > 0 ? withOutcome(sagas, accepted, seconds, audience).catch(() => accepted) : accepted;
    },
  });
}

function createCancelRoute(
  context: PartContext,
  sagas: Sagas,
  route: RouteSpec,
  param: ReturnType<typeof idParam>,
): Route {
  const { title: name } = sagas.definition;
  const accept = acceptOnce(context);
  return defineRoute({
    ...describeRoute(context, route, `Cancel a ${name} before it is confirmed.`),
    method: 'POST',
    idempotent: true,
    priority: 1,
    params: param.schema,
    responses: { 202: { description: 'Cancelled; what was done is being undone.', schema: writtenSchema } },
    problems: ['saga-unknown', 'saga-confirmed', 'saga-at-pivot', 'saga-not-cancellable'],
    handle(request) {
      const key = requireIdempotencyKey(request);
      const id = scopedId(request.tenant, param.read(request.params));
      const check = (state: SagaState) => checkCancellable(sagas, state, request.caller, route);
      const cause = toLineage(id, request);
      return accept(key, id, (respond) => sagas.cancel(id, 'requested', { cause, check, respond }));
    },
  });
}

function createProgressRoute(context: PartContext, sagas: Sagas, route: RouteSpec): Route {
  const param = idParam(route);
  const input = withoutConversions(sagas.definition.input.definition.schema);
  const fields = input instanceof z.ZodObject ? input.shape : {};
  const shown = shownSchema(route, fields);
  // If the input has a field `detail`, then `shows` means that one.
  const showing = 'detail' in fields ? {} : route;
  const get = defineRoute({
    ...describeRoute(context, route, `How far a ${sagas.definition.title} is.`),
    method: 'GET',
    params: param.schema,
    responses: {
      200: { description: 'Its progress.', schema: shown ? progressSchema.extend({ input: shown }) : progressSchema },
    },
    problems: ['saga-unknown'],
    async handle({ params, caller, tenant }) {
      const id = param.read(params);
      const { stream, state, hasExpired } = await sagas.loadVersioned(scopedId(tenant, id));
      if (hasExpired) refuseExpired();
      dependOn(() => [stream]);
      checkVisible(sagas, state, caller, route);
      const progress = toProgress(sagas, id, state, toShownCancellation(state, { caller, route: showing }));
      return { status: 200, body: { ...progress, input: toShown(route, progress.input) } };
    },
  });
  return toLiveRoute(get, STREAMS);
}

export function toProgress(sagas: Sagas, id: string, state: SagaState, cancellation = cancellationOf(state)) {
  const [outcome, steps, input] = [outcomeOf(state), stepsAt(state), sagas.inputOf(state)];
  return { id, status: state.status, outcome, ...cancellation, steps, input };
}

/** @throws Problem `saga-unknown` · `saga-confirmed` · `saga-at-pivot` · `saga-not-cancellable` */
export function checkCancellable(sagas: Sagas, state: SagaState, caller: Caller, route: Guards): void {
  const { title: name } = sagas.definition;
  checkVisible(sagas, state, caller, route);
  if (outcomeOf(state) === 'confirmed') throw new Problem('saga-confirmed', `This ${name} is confirmed.`);
  if (isHeld(state)) throw new Problem('saga-confirmed', `This ${name} is done: only its parent can cancel it.`);
  const pivot = sentPivotOf(state, pivotsOf(sagas.definition));
  if (pivot) throw new Problem('saga-at-pivot', `This ${name} has begun its step ${pivot}, which cannot be undone.`);
  if (isPastCutoff(state)) throw new Problem('saga-not-cancellable', `This ${name} can no longer be cancelled.`);
}

function checkVisible(sagas: Sagas, state: SagaState, caller: Caller, route: Guards): void {
  if (state.status === 'absent' || !isVisible(caller, route, sagas.inputOf(state)))
    throw new Problem('saga-unknown', `There is no such ${sagas.definition.title}.`);
}

/** Creates the route that starts, cancels, replies to or reads a saga. */
export function createSagaRoute(part: SagaRoutePart, context: PartContext): CreatedPart<undefined> {
  return { routes: [routeOf(part, context)], problems: sagaProblems };
}

function routeOf({ serves: { target, route }, operation }: SagaRoutePart, context: PartContext): Route {
  const sagas = context.use(target);
  switch (operation.action) {
    case 'start':
      return createStartRoute(context, sagas, route, operation.reader);
    case 'cancel':
      return createCancelRoute(context, sagas, route, operation.param);
    case 'reply':
      return createReplyRoute(context, sagas, route, operation);
    case 'progress':
      return createProgressRoute(context, sagas, route);
  }
}
