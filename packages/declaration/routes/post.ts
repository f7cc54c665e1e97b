import type { CommandType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Part } from '../part.ts';
import { commandRoute } from './aggregate-routes.ts';
import type { Offering } from './endpoint.ts';
import { toTenantedSpec, type Emitting, type RouteTo, type Writable } from './route.ts';
import type { RouteOptions, RuledOptions } from './spec.ts';

/** Declares a `POST` that hands a command to an aggregate of this service, starts a saga, or cancels one. */
export function post<
  Emits extends string = never,
  Thing = unknown,
  State = unknown,
  Path extends string = string,
  Target = unknown,
  Owner extends string = never,
>(
  path: Path,
  target: Target & ((CommandType & ((data: never) => { data: Thing })) | (Writable<Thing> & Emitting<Emits>)),
  options?: RuledOptions<NoInfer<Thing>, State> & { owner?: Owner },
): RouteTo<Emits> & Offering<'POST', Path, Target, Owner>;
export function post(path: string, target: CommandType | Writable, options: RouteOptions = {}): Part {
  const route = toTenantedSpec('post', path, options);
  if (typeof target === 'function' && target.kind === 'command') return commandRoute(target, route);
  if (target && 'post' in target) return target.post(route);
  return refuseDeclaration(`POST ${path} needs a command or a saga`);
}
