import { z } from 'zod';
import { checkExposure } from '../http/exposure.ts';
import { checkOwner, refuseFieldOptions, type RouteSpec } from '../http/route.ts';
import type { Served } from '../http/served.ts';
import { checkShown } from '../http/shown-fields.ts';
import { idParam, WriteRequest } from '../http/write-request.ts';
import type { Part } from '../parts/part.ts';
import type { SagaDefinition } from './definition.ts';
import type { Sagas } from './runtime/sagas.ts';

type SagaPart = Part<Sagas> & { definition: SagaDefinition };

/** What a route does with its saga, and how it reads the request. */
type SagaOperation =
  | { action: 'start'; reader: WriteRequest }
  | { action: 'cancel'; param: ReturnType<typeof idParam> }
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
  return [
    definition.schema instanceof z.ZodObject ? Object.keys(definition.schema.shape) : [],
    `the input of a ${title}`,
  ];
}

export function isStartRoute(part: Part): part is SagaRoutePart {
  return part.serves?.action === 'start';
}
