import { requireIdempotencyKey } from '@tradewind/chassis/http/idempotency.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Caller, type Route } from '@tradewind/chassis/http/route.ts';
import { dependOn, toLiveRoute } from '@tradewind/declaration/runtime/live/live-route.ts';
import { STREAMS } from '@tradewind/declaration/runtime/live/protocol.ts';
import type { Part, PartContext } from '@tradewind/declaration/part.ts';
import { describeRoute } from '@tradewind/declaration/routes/aggregate-routes.ts';
import { preferredWait } from '@tradewind/declaration/routes/prefer-wait.ts';
import {
  checkOwner,
  refuseFieldOptions,
  warnOfSharedData,
  type RouteSpec,
} from '@tradewind/declaration/routes/route.ts';
import type { Served } from '@tradewind/declaration/routes/served.ts';
import { checkShown, shownSchema, toShown } from '@tradewind/declaration/routes/shown-fields.ts';
import {
  checkAllowed,
  idParam,
  isVisible,
  toLineage,
  WriteRequest,
  writtenSchema,
} from '@tradewind/declaration/routes/write-request.ts';
import { withoutConversions } from '@tradewind/messages/conversions.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import type { SagaDefinition } from '../definition.ts';
import { cancellationOf, isHeld, outcomeOf, stepsAt, type SagaState } from '../domain/state.ts';
import type { Sagas } from '../runtime/sagas.ts';
import { acceptOnce, startOnce } from './accept.ts';
import { createStartCheck } from './check-start.ts';
import { decidedResponse, toReplay, withOutcome } from './outcome.ts';
import { sagaProblems } from './problems.ts';

type SagaPart = Part<Sagas> & { definition: SagaDefinition };

const progressSchema = z.strictObject({
  id: z.string(),
  status: z.enum(['running', 'completing', 'compensating', 'compensation-failed', 'ended']),
  outcome: z.enum(['confirmed', 'cancelled']).optional().meta({ description: 'Once it is decided.' }),
  reason: z.string().optional(),
  detail: z.string().optional(),
  steps: z.array(z.string()).meta({ description: 'The steps that it is at.' }),
  input: z.unknown(),
});

/**
 * Creates the route that starts a saga. The start commits with the stored response, so an accepted request always has
 * its saga.
 */
export function startRoute(saga: SagaPart, route: RouteSpec): Part<undefined, never> {
  const { title: name, input, id: idField } = saga.definition;
  const reader = new WriteRequest(input.definition.schema, route, idField);
  refuseFieldOptions(route, ['shows'], 'its answer has no field of the input');
  const part = toPart(saga, { action: 'start', target: saga, route }, (context, sagas) => {
    const start = startOnce(context, sagas);
    const checkStart = createStartCheck(context, saga.definition);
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
        if (request.accepted) return withOutcome(sagas, toReplay(request.accepted), seconds, request.tenant);
        const key = requireIdempotencyKey(request);
        const { id, data } = reader.read(request, context.runtime.random);
        checkAllowed(request.caller, route, data);
        const admit = () => checkStart(request.caller, id, data);
        const accepted = await start({ key, id, data, admit, cause: toLineage(id, request) });
        // The saga has started, so a failed read must not look like a failed start.
        return seconds > 0 ? withOutcome(sagas, accepted, seconds, request.tenant).catch(() => accepted) : accepted;
      },
    });
  });
  return { ...part, warnings: () => warnOfSharedData(route, `whatever the input of a ${name} names`, 'POST') };
}

export function cancelRoute(saga: SagaPart, route: RouteSpec): Part<undefined, never> {
  const { title: name } = saga.definition;
  const param = idParam(route);
  checkOwner(route, ...inputFieldsOf(saga.definition));
  refuseFieldOptions(route, ['takes', 'fixed', 'shows'], 'it only cancels');
  const part = toPart(saga, { action: 'cancel', target: saga, route }, (context, sagas) => {
    const accept = acceptOnce(context);
    return defineRoute({
      ...describeRoute(context, route, `Cancel a ${name} before it is confirmed.`),
      method: 'POST',
      idempotent: true,
      priority: 1,
      params: param.schema,
      responses: { 202: { description: 'Cancelled; what was done is being undone.', schema: writtenSchema } },
      problems: ['saga-unknown', 'saga-confirmed'],
      handle(request) {
        const key = requireIdempotencyKey(request);
        const id = scopedId(request.tenant, param.read(request.params));
        const check = (state: SagaState): void => {
          checkVisible(sagas, state, request.caller, route);
          if (outcomeOf(state) === 'confirmed') throw new Problem('saga-confirmed', `This ${name} is confirmed.`);
          if (isHeld(state))
            throw new Problem('saga-confirmed', `This ${name} is done: only its parent can cancel it.`);
        };
        const cause = toLineage(id, request);
        return accept(key, id, (respond) => sagas.cancel(id, 'requested', { cause, check, respond }));
      },
    });
  });
  return { ...part, warnings: () => warnOfSharedData(route, `every ${name}`, 'POST') };
}

/** Creates the route that returns a saga's current status from its store. */
export function readRoute(saga: SagaPart, route: RouteSpec): Part<undefined, never> {
  checkOwner(route, ...inputFieldsOf(saga.definition));
  checkShown(route, ...inputFieldsOf(saga.definition));
  const part = toPart(saga, { action: 'progress', target: saga, route }, (context, sagas) =>
    toLiveRoute(createReadRoute(context, sagas, route), STREAMS),
  );
  return { ...part, warnings: () => warnOfSharedData(route, `every ${saga.definition.name}`) };
}

function createReadRoute(context: PartContext, sagas: Sagas, route: RouteSpec): Route {
  const param = idParam(route);
  const input = withoutConversions(sagas.definition.input.definition.schema);
  const shown = shownSchema(route, input instanceof z.ZodObject ? input.shape : {});
  return defineRoute({
    ...describeRoute(context, route, `How far a ${sagas.definition.title} is.`),
    method: 'GET',
    params: param.schema,
    responses: {
      200: { description: 'Its progress.', schema: shown ? progressSchema.extend({ input: shown }) : progressSchema },
    },
    problems: ['saga-unknown'],
    async handle({ params, caller, tenant }) {
      const id = param.read(params);
      const { stream, state } = await sagas.loadVersioned(scopedId(tenant, id));
      dependOn(() => [stream]);
      checkVisible(sagas, state, caller, route);
      const body = {
        id,
        status: state.status,
        outcome: outcomeOf(state),
        ...cancellationOf(state),
        steps: stepsAt(state),
        input: toShown(route, sagas.inputOf(state)),
      };
      return { status: 200, body };
    },
  });
}

function toPart(
  saga: SagaPart,
  serves: Served,
  create: (context: PartContext, sagas: Sagas) => Route,
): Part<undefined, never> {
  return {
    kind: 'route',
    uses: [saga],
    serves,
    create: (context) => ({ routes: [create(context, context.use(saga))], problems: sagaProblems }),
  };
}

function inputFieldsOf({ title, input: { definition } }: SagaDefinition): [fields: string[], what: string] {
  return [
    definition.schema instanceof z.ZodObject ? Object.keys(definition.schema.shape) : [],
    `the input of a ${title}`,
  ];
}

function checkVisible(sagas: Sagas, state: SagaState, caller: Caller, route: RouteSpec): void {
  if (state.status === 'absent' || !isVisible(caller, route, sagas.inputOf(state)))
    throw new Problem('saga-unknown', `There is no such ${sagas.definition.title}.`);
}
