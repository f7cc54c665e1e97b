import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type CommandType } from '@tradewind/messages/contract.ts';
import type { RunningAggregate } from '../commands/execution.ts';
import { checkExposure } from '../http/exposure.ts';
import { checkOwner, type RouteSpec } from '../http/route.ts';
import type { Served } from '../http/served.ts';
import { checkShown } from '../http/shown-fields.ts';
import { idParam } from '../http/write-request.ts';
import type { Part } from '../parts/part.ts';
import type { AggregateRules } from '../state/fold.ts';

export interface AggregatePart extends Part<RunningAggregate> {
  readonly rules: AggregateRules;
  readonly commands: readonly CommandType[];
}

export interface StateRoutePart extends Part<undefined, never> {
  readonly kind: 'state-route';
  readonly aggregate: AggregatePart;
  readonly route: RouteSpec;
  readonly param: ReturnType<typeof idParam>;
  /** The fields of the aggregate's initial state. */
  readonly fields: string[];
}

export interface CommandRoutePart extends Part<undefined, never> {
  readonly kind: 'command-route';
  readonly serves: Served<CommandType>;
}

/** Declares the `GET` route that returns an aggregate's current state from its store. */
export function readAggregateRoute(aggregate: AggregatePart, route: RouteSpec): StateRoutePart {
  const { name } = aggregate.rules;
  const param = idParam(route);
  checkOwner(route, ...ownedFieldsOf(aggregate.rules));
  const fields = Object.keys(aggregate.rules.initial ?? {});
  checkShown(route, fields, `the initial state of a ${name}`);
  checkExposure(route, { method: 'GET', reach: `every ${name}`, shows: fields });
  return {
    kind: 'state-route',
    uses: [aggregate],
    readsOwned: route.owner,
    aggregate,
    route,
    param,
    fields,
  };
}

/** Declares the `POST` route that hands a command to its aggregate, and responds with the resulting events. */
export function commandRoute(command: CommandType, route: RouteSpec): CommandRoutePart {
  const takes = Object.keys(asRecord(asRecord(command.definition.schema)['shape']));
  const reach = `whatever ${nameOf(command)} names`;
  checkExposure(route, {
    method: 'POST',
    reach,
    takes,
    shows: [],
    shownOf: `the events that ${nameOf(command)} causes`,
  });
  return {
    kind: 'command-route',
    serves: { action: 'send', target: command, route },
  };
}

export function ownedFieldsOf({ name, id, initial }: AggregateRules): [fields: string[], what: string] {
  return [[id, ...Object.keys(initial ?? {})], `a ${name}: neither its id nor in its initial state`];
}
