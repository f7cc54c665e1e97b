import { requireIdempotencyKey } from '@tradewind/chassis/http/idempotency.ts';
import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type RouteRequest, type RouteResponse } from '@tradewind/chassis/http/route.ts';
import { refuseExpired } from '@tradewind/event-store/horizon.ts';
import { IdempotentResponses, type RemakeResponse } from '@tradewind/event-store/idempotent-responses.ts';
import type { StoredResponse } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import { nameOf, type CommandType, type Named } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import { describeRoute } from '../../http/describe-route.ts';
import { keepRefusal } from '../../http/keep-refusal.ts';
import { checkOwner, type RouteSpec } from '../../http/route.ts';
import { dependOn, toLiveRoute } from '../../http/runtime/live/live-route.ts';
import { STREAMS } from '../../http/runtime/live/protocol.ts';
import { checkShown, shownSchema, toShown } from '../../http/shown-fields.ts';
import { listedIn } from '../../http/spec.ts';
import {
  answerRefusals,
  checkAllowed,
  isAllowed,
  isOwnedBy,
  toLineage,
  toRefusalResponse,
  WriteRequest,
  writtenSchema,
} from '../../http/write-request.ts';
import { encodeWrite } from '../../http/write-token.ts';
import type { PartContext, CreatedPart } from '../../parts/part.ts';
import { toShownState } from '../../state/snapshot.ts';
import { ownedFieldsOf, type AggregatePart, type StateRoutePart } from '../aggregate-routes.ts';
import { aggregateUnknown, checkOwned, commitCommand, exists } from './commit-command.ts';

export const aggregateProblems: ProblemKinds = {
  'aggregate-unknown': {
    status: 404,
    title: 'Nothing has this id',
    help: 'Check the id; on a route with an owner, a customer sees their own only.',
  },
};

const stateSchema = z.strictObject({ id: z.string(), version: z.int().min(1), state: z.unknown() });
const handledSchema = writtenSchema.extend({
  events: z.array(z.strictObject({ type: z.string(), data: z.unknown() })),
});

export function createStateRoute(
  { aggregate, route, param, fields }: StateRoutePart,
  context: PartContext,
): CreatedPart<undefined> {
  const { name, id: idField } = aggregate.rules;
  const shown = shownSchema(route, Object.fromEntries(fields.map((field) => [field, z.unknown().optional()])));
  const schema = shown ? stateSchema.extend({ state: shown }) : stateSchema;
  const get = defineRoute({
    ...describeRoute(context, route, `The state of a ${name}.`),
    method: 'GET',
    params: param.schema,
    responses: { 200: { description: `The ${name}.`, schema } },
    problems: ['aggregate-unknown'],
    async handle({ params, caller }) {
      const id = param.read(params);
      const { stream, version, state, hasExpired } = await context.use(aggregate).load(id);
      if (hasExpired) refuseExpired();
      dependOn(() => [stream]);
      if (!exists(aggregate, { version, state }) || !isOwnedBy(caller, route, { ...asRecord(state), [idField]: id }))
        throw aggregateUnknown(name);
      if (!isAllowed(caller, route, state)) throw aggregateUnknown(name);
      return { status: 200, body: { id, version, state: toShown(route, toShownState(state)) } };
    },
  });
  return { routes: [toLiveRoute(get, STREAMS)], problems: aggregateProblems };
}

export function createCommandRoute(
  command: CommandType,
  route: RouteSpec,
  context: PartContext,
): CreatedPart<undefined> {
  const aggregate = findAggregate(context, command, `POST ${route.path}`);
  const reader = new WriteRequest(command.definition.schema, route, aggregate.rules.id);
  checkOwner(route, ...ownedFieldsOf(aggregate.rules));
  checkShown(route, eventFieldsOf(context), `an event of ${context.contract.service}`);
  const responses = new IdempotentResponses(context.store);
  const remake = remakeResponse(context, route);
  const handle = (request: RouteRequest) => {
    const key = requireIdempotencyKey(request);
    const { id, data } = reader.read(request, context.runtime.random);
    const asked = { aggregate, route, request, id, command: command(data) };
    const work = (keep: (response: RouteResponse) => StoredResponse) =>
      decideAndAppend(context, asked, keep).catch((error: unknown) => {
        if (!(error instanceof Refusal)) throw error;
        return keepRefusal(context, toRefusalResponse(request, error), keep);
      });
    return answerRefusals(request, responses.respondOnce(key, context.runtime.clock.now(), work, remake));
  };
  const post = defineRoute({
    ...describeRoute(context, route, command.definition.summary || command.type),
    ...reader.schemas,
    idField: aggregate.rules.id,
    impliesId: route.owner === aggregate.rules.id || route.fixed?.[aggregate.rules.id] !== undefined,
    method: 'POST',
    idempotent: true,
    responses: {
      200: { description: 'Done; these events followed.', schema: handledSchema },
      409: { description: 'Refused; `code` says why.', contentTypes: ['application/problem+json'] },
    },
    problems: route.owner === undefined ? [] : ['aggregate-unknown'],
    handle,
  });
  return { routes: [post], problems: aggregateProblems };
}

interface CommandRequest {
  aggregate: AggregatePart;
  route: RouteSpec;
  request: RouteRequest;
  id: string;
  command: ReturnType<CommandType>;
}

function decideAndAppend(
  context: PartContext,
  { aggregate, route, request, id, command }: CommandRequest,
  keep: (response: RouteResponse) => StoredResponse,
): Promise<RouteResponse> {
  const { caller } = request;
  return commitCommand(context, {
    aggregate,
    command,
    lineage: toLineage(id, request),
    check(before) {
      checkOwned(aggregate, { caller, guard: route, id }, before);
      checkAllowed(caller, route, command.data, before.state);
    },
    respond({ after: { stream, version }, events }) {
      const after = encodeWrite({ service: context.contract.service, stream, version });
      const response = { status: 200, body: { id: unscopedId(id), after, events: toShownEvents(route, events) } };
      return { response, stored: keep(response) };
    },
  });
}

function remakeResponse({ contract }: PartContext, route: RouteSpec): RemakeResponse {
  const decoder = new Decoder(Object.values(contract.events));
  return ({ events, ...written }) => ({
    status: 200,
    body: {
      id: unscopedId(events[0].partitionkey),
      after: encodeWrite({ service: contract.service, ...written }),
      events: toShownEvents(
        route,
        events.map((event) => decoder.decode(event)),
      ),
    },
  });
}

function toShownEvents(route: RouteSpec, events: readonly Named[]): readonly Named[] {
  return listedIn(route.shows) ? events.map(({ type, data }) => ({ type, data: toShown(route, data) })) : events;
}

function eventFieldsOf({ contract }: PartContext): string[] {
  return Object.values(contract.events).flatMap(({ definition }) =>
    Object.keys(asRecord(definition.schema)['shape'] ?? {}),
  );
}

export function findAggregate({ parts }: PartContext, command: CommandType, taker: string): AggregatePart {
  const aggregates = parts.filter((part): part is AggregatePart => part.kind === 'aggregate');
  return (
    aggregates.find(({ commands }) => commands.some((each) => nameOf(each) === nameOf(command))) ??
    refuseDeclaration(`${taker} takes ${nameOf(command)}, which no aggregate of its service decides: use a saga`)
  );
}
