import { jsonPointer, requestInvalid } from '@tradewind/chassis/http/validation.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { serviceOfCommand, type EventType, type Named } from '@tradewind/messages/contract.ts';
import { safeParseOnce } from '@tradewind/messages/conversions.ts';
import type { z } from 'zod';
import { isAggregate, type Aggregate } from '../../aggregates/aggregate.ts';
import { ID_RULE, toStreamId } from '../../parts/stream-id.ts';
import { replyStepsOf } from '../../sagas/reply-step.ts';
import { isSaga, type Saga } from '../../sagas/saga.ts';
import type { OwnRoute } from '../own-route-types.ts';

/** The write of a request. Its `id` is scoped by the tenant. */
export type RouteWrite = { id: string } & (
  | {
      type: 'command';
      aggregate: Aggregate;
      command: Named;
      /** Whether the command has the route's `owner` field. */ hasOwner: boolean;
    }
  | { type: 'start'; saga: Saga; input: unknown }
  | { type: 'cancel'; saga: Saga }
  | { type: 'reply'; saga: Saga; event: EventType; data: unknown }
);

/**
 * Checks what a route's `write` has returned.
 * @throws Problem `request-invalid` if the data does not fit its message · TypeError for a write that the route cannot make
 */
export function readWrite(own: OwnRoute, returned: unknown, tenant: string | undefined): RouteWrite | undefined {
  if (returned === undefined) return undefined;
  if (Array.isArray(returned))
    refuse(
      own,
      'a list, but a request has one write: several commands are a saga, so start one with { start: saga, input }',
    );
  const { start, cancel, reply, event, input, id, type, data } = asRecord(returned);
  if (reply) return readReply(own, sagaOf(own, reply), event, tenant);
  if (cancel) return { type: 'cancel', saga: sagaOf(own, cancel), id: readId({ id }, 'id', tenant) };
  if (start) {
    const saga = sagaOf(own, start);
    const parsed = parse(own, saga.definition.input.definition.schema, input);
    return { type: 'start', saga, input: parsed, id: readId(parsed, saga.definition.id, tenant) };
  }
  const { aggregate, schema } = findDecider(own, String(type), serviceOfCommand(returned));
  const command = { type: String(type), data: parse(own, schema, data) };
  const hasOwner = own.owner !== undefined && own.owner in asRecord(asRecord(schema)['shape']);
  return { type: 'command', aggregate, command, hasOwner, id: readId(command.data, aggregate.rules.id, tenant) };
}

function readReply(own: OwnRoute, saga: Saga, given: unknown, tenant: string | undefined): RouteWrite {
  const { type, data } = asRecord(given);
  const taken = replyStepsOf(saga.definition).flatMap(({ events }) => events);
  const event = taken.find((each) => each.type === type);
  if (!event) return refuse(own, `the reply ${String(type)}, which no waitForReply of the saga ${saga.name} takes`);
  const parsed = parse(own, event.definition.schema, data);
  return { type: 'reply', saga, event, data: parsed, id: readId(parsed, saga.definition.id, tenant) };
}

function findDecider(own: OwnRoute, type: string, service: string | undefined) {
  for (const aggregate of own.uses.filter(isAggregate)) {
    const command = aggregate.commands.find((each) => each.type === type && each.service === (service ?? each.service));
    if (command) return { aggregate, schema: command.definition.schema };
  }
  if (service === undefined)
    return refuse(own, 'something that is no command, no { start, input }, no { reply, event } and no { cancel, id }');
  return refuse(
    own,
    `${service}.${type}, which no aggregate in its "uses" decides: a command for a worker or for another service needs a saga`,
  );
}

function sagaOf(own: OwnRoute, named: unknown): Saga {
  return own.uses.filter(isSaga).find((each) => each === named) ?? refuse(own, 'a saga that is not in its "uses"');
}

/** The data comes from the request, so it is the caller who gets to know what does not fit. */
function parse({ params, query, body }: OwnRoute, schema: z.ZodType, data: unknown): unknown {
  const { data: parsed, error } = safeParseOnce(schema, data, () =>
    [params, query, body].filter((each) => each !== undefined),
  );
  if (!error) return parsed;
  throw requestInvalid(
    error.issues.map(({ path, message }) => ({ pointer: jsonPointer(['body', ...path]), detail: message })),
  );
}

function readId(data: unknown, field: string, tenant: string | undefined): string {
  const id = toStreamId(tenant, asRecord(data)[field]);
  if (id === undefined) throw requestInvalid([{ pointer: jsonPointer(['body', field]), detail: ID_RULE }]);
  return id;
}

function refuse({ method, path }: OwnRoute, what: string): never {
  throw new TypeError(`the write of ${method} ${path} returns ${what}`);
}
