import type { CommandType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { commandRoute } from './aggregate-routes.ts';
import { toTenantedSpec, type Emitting, type RouteTo, type RouteOptions, type Writable } from './route.ts';

/** Declares a `POST` that hands a command to an aggregate of this service, starts a saga, or cancels one. */
export function post<Emits extends string = never>(
  path: string,
  target: CommandType | (Writable & Emitting<Emits>),
  options: RouteOptions = {},
): RouteTo<Emits> {
  const route = toTenantedSpec('post', path, options);
  if (typeof target === 'function' && target.kind === 'command') return commandRoute(target, route);
  if (target && 'post' in target) return target.post(route);
  return refuseDeclaration(`POST ${path} needs a command or a saga`);
}
