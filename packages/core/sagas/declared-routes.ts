import type { Route } from '@tradewind/chassis/http/route.ts';
import { z } from 'zod';
import { checkExposure } from '../http/exposure.ts';
import { checkOwner, refuseFieldOptions, type RouteSpec } from '../http/route.ts';
import type { Served } from '../http/served.ts';
import { checkShown } from '../http/shown-fields.ts';
import { idParam, WriteRequest } from '../http/write-request.ts';
import { engine } from '../parts/engine.ts';
import type { Part, PartContext } from '../parts/part.ts';
import type { SagaDefinition } from './definition.ts';
import { sagaProblems } from './routes/problems.ts';
import type { Sagas } from './runtime/sagas.ts';

type SagaPart = Part<Sagas> & { definition: SagaDefinition };

/**
 * Declares the route that starts a saga. The start commits with the stored response, so an accepted request always has
 * its saga.
 */
export function startRoute(saga: SagaPart, route: RouteSpec): Part<undefined, never> {
  const { title: name, input, id: idField } = saga.definition;
  const reader = new WriteRequest(input.definition.schema, route, idField);
  if (String(route.shows) !== 'detail')
    refuseFieldOptions(route, ['shows'], `its answer has no field of the input; it can only show ['detail']`);
  const [takes] = inputFieldsOf(saga.definition);
  checkExposure(route, { method: 'POST', reach: `whatever the input of a ${name} names`, takes });
  return toPart(saga, { action: 'start', target: saga, route }, (context, sagas) =>
    engine().createStartRoute(context, sagas, route, reader),
  );
}

export function cancelRoute(saga: SagaPart, route: RouteSpec): Part<undefined, never> {
  const { title: name } = saga.definition;
  const param = idParam(route);
  checkOwner(route, ...inputFieldsOf(saga.definition));
  refuseFieldOptions(route, ['takes', 'fixed', 'shows'], 'it only cancels');
  checkExposure(route, { method: 'POST', reach: `every ${name}` });
  return toPart(saga, { action: 'cancel', target: saga, route }, (context, sagas) =>
    engine().createCancelRoute(context, sagas, route, param),
  );
}

/** Declares the route that returns a saga's current status from its store. */
export function readRoute(saga: SagaPart, route: RouteSpec): Part<undefined, never> {
  checkOwner(route, ...inputFieldsOf(saga.definition));
  const [shows, what] = inputFieldsOf(saga.definition);
  checkShown(route, [...shows, 'detail'], what);
  checkExposure(route, { method: 'GET', reach: `every ${saga.definition.title}`, shows });
  return toPart(saga, { action: 'progress', target: saga, route }, (context, sagas) =>
    engine().createProgressRoute(context, sagas, route),
  );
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
