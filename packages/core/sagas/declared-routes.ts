import { nameOf, type EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { z } from 'zod';
import { checkExposure } from '../http/exposure.ts';
import { checkOwner, refuseFieldOptions, type RouteSpec } from '../http/route.ts';
import type { Served } from '../http/served.ts';
import { checkShown } from '../http/shown-fields.ts';
import { idParam, WriteRequest } from '../http/write-request.ts';
import type { Part } from '../parts/part.ts';
import type { ReplyStep, SagaDefinition } from './definition.ts';
import { replyStepsOf } from './reply-step.ts';
import type { Sagas } from './runtime/sagas.ts';
import { isEvent } from './step-flow.ts';

type SagaPart = Part<Sagas> & { definition: SagaDefinition };

/** What a route does with its saga, and how it reads the request. */
type SagaOperation =
  | { action: 'start'; reader: WriteRequest }
  | { action: 'cancel'; param: ReturnType<typeof idParam> }
  | { action: 'reply'; event: EventType; reader: WriteRequest; owner: string | undefined }
  | { action: 'progress' };

export interface SagaRoutePart extends Part<undefined, never> {
  readonly kind: 'saga-route';
  readonly serves: Served<SagaPart>;
  readonly operation: SagaOperation;
}

/**
 * Declares the route that starts a saga. The start commits with the stored response, so an accepted request always has
 * its saga.
 */
export function startRoute(saga: SagaPart, route: RouteSpec): SagaRoutePart {
  const { title: name, input, id: idField } = saga.definition;
  const reader = new WriteRequest(input.definition.schema, route, idField);
  if (String(route.shows) !== 'detail')
    refuseFieldOptions(route, ['shows'], `its answer has no field of the input; it can only show ['detail']`);
  const [takes] = inputFieldsOf(saga.definition);
  checkExposure(route, { method: 'POST', reach: `whatever the input of a ${name} names`, takes });
  return toPart(saga, route, { action: 'start', reader });
}

export function cancelRoute(saga: SagaPart, route: RouteSpec): SagaRoutePart {
  const { title: name } = saga.definition;
  const param = idParam(route);
  checkOwner(route, ...inputFieldsOf(saga.definition));
  refuseFieldOptions(route, ['takes', 'fixed', 'shows'], 'it only cancels');
  checkExposure(route, { method: 'POST', reach: `every ${name}` });
  return toPart(saga, route, { action: 'cancel', param });
}

/**
 * Declares the route that gives a saga a reply. The route's `owner` is filled in where the event has that field, and
 * compared where the saga's input has it.
 */
export function replyRoute(saga: SagaPart, event: EventType, route: RouteSpec): SagaRoutePart {
  const { title: name, id: idField } = saga.definition;
  const steps = stepsTaking(saga.definition, event, route);
  if (!route.params.includes(idField)) refuseDeclaration(`POST ${route.path} needs {${idField}} in its path`);
  refuseFieldOptions(route, ['shows'], 'its answer has no field of the saga');
  const { schema } = event.definition;
  const takes = fieldsOf(schema);
  const [ofInput] = inputFieldsOf(saga.definition);
  checkOwner(route, [...takes, ...ofInput], `${nameOf(event)} or of the input of a ${name}`);
  const { owner: named, ...unowned } = route;
  const reader = new WriteRequest(schema, named !== undefined && takes.includes(named) ? route : unowned, idField);
  const owner = ofInput.find((field) => field === named);
  const isBound = owner !== undefined || steps.every(({ from }) => from);
  checkExposure(
    { ...unowned, ...(isBound && { shared: true }) },
    {
      method: 'POST',
      reach: `every ${name}`,
      guards: `from to its waitForReply, an owner that the input of a ${name} has, or allow`,
      takes: takes.filter((field) => field !== named),
    },
  );
  return toPart(saga, route, { action: 'reply', event, reader, owner });
}

function stepsTaking(definition: SagaDefinition, event: EventType, { path }: RouteSpec): ReplyStep[] {
  if (!isEvent(event)) refuseDeclaration(`POST ${path} needs an event as its reply`);
  const steps = event.service === definition.contract.service ? replyStepsOf(definition, event) : [];
  if (steps.length === 0)
    refuseDeclaration(
      `POST ${path} replies with ${nameOf(event)}, but no waitForReply of the saga ${definition.title} takes that`,
    );
  return steps;
}

/** Declares the route that returns a saga's current status from its store. */
export function readRoute(saga: SagaPart, route: RouteSpec): SagaRoutePart {
  checkOwner(route, ...inputFieldsOf(saga.definition));
  const [shows, what] = inputFieldsOf(saga.definition);
  checkShown(route, [...shows, 'detail'], what);
  checkExposure(route, { method: 'GET', reach: `every ${saga.definition.title}`, shows });
  return toPart(saga, route, { action: 'progress' });
}

function toPart(saga: SagaPart, route: RouteSpec, operation: SagaOperation): SagaRoutePart {
  return { kind: 'saga-route', uses: [saga], serves: { action: operation.action, target: saga, route }, operation };
}

function inputFieldsOf({ title, input: { definition } }: SagaDefinition): [fields: string[], what: string] {
  return [fieldsOf(definition.schema), `the input of a ${title}`];
}

function fieldsOf(schema: z.ZodType): string[] {
  return schema instanceof z.ZodObject ? Object.keys(schema.shape) : [];
}

export function isStartRoute(part: Part): part is SagaRoutePart {
  return part.serves?.action === 'start';
}
