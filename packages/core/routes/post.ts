import type { CommandType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { commandRoute } from '../aggregates/aggregate-routes.ts';
import type { Chosen, Offering } from '../http/endpoint.ts';
import { declareRoute, type Emitting, type RouteTo, type Writable } from '../http/route.ts';
import type { FieldOptions, RouteOptions, RuledOptions } from '../http/spec.ts';
import type { Part } from '../parts/part.ts';

/** Declares a `POST` that hands a command to an aggregate of this service, or starts, cancels or replies to a saga. */
export function post<
  Emits extends string = never,
  Thing = unknown,
  State = unknown,
  Path extends string = string,
  Target = unknown,
  Owner extends string = never,
  Takes extends string = string,
  Fixed extends string = never,
  Shows extends string = string,
>(
  path: Path,
  target: Target & ((CommandType & ((data: never) => { data: Thing })) | (Writable<Thing, State> & Emitting<Emits>)),
  options?: RuledOptions<NoInfer<Thing>, State> & { owner?: Owner } & FieldOptions<
      Takes,
      Record<Fixed, unknown>,
      Shows
    >,
): RouteTo<Emits> & Offering<'POST', Path, Target, Owner, Chosen<Takes, Fixed, Shows>>;
export function post(path: string, target: CommandType | Writable, options: RouteOptions = {}): Part {
  return declareRoute('post', path, options, (route) => {
    if (typeof target === 'function' && target.kind === 'command') return commandRoute(target, route);
    if (target && 'post' in target) return target.post(route);
    return refuseDeclaration(`POST ${path} needs a command or a saga`);
  });
}
