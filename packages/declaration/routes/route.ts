import type { Role } from '@tradewind/chassis/http/route.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import type { Part } from '../part.ts';

export interface RouteOptions {
  /**
   * The roles that may call the route; if empty, everyone may, without a token. Default: `operator`, and also
   * `customer` if `owner` is set.
   */
  roles?: Extract<Role, 'customer' | 'operator'>[];
  /**
   * The field that holds the owning customer's id. Customers can read and write only data that has their own id there.
   */
  owner?: string;
  /** Says that every customer is meant to reach everybody's data here, so that the start does not warn of it. */
  shared?: boolean;
  /** The route's summary in the OpenAPI document. */
  summary?: string;
}

/** A route's options together with its parsed path, as passed to the aggregate, saga or view that serves it. */
export interface RouteSpec extends RouteOptions {
  path: string;
  /** Names of the path's parameters. */
  params: string[];
  operationId: string;
  roles: NonNullable<RouteOptions['roles']>;
}

/** A part that can serve a `GET` route: a view, an aggregate or a saga. */
export interface Readable {
  get(route: RouteSpec): Part<unknown, never>;
}

/** A part that can serve a `POST` route, such as a saga. */
export interface Writable {
  post(route: RouteSpec): Part<unknown, never>;
}

export type Emitting<Emits extends string> = Pick<Part<unknown, Emits>, 'emits'>;

/** A route brings its target into the service, so the events that the target is known to emit count as published. */
export type RouteTo<Emits extends string> = Part<unknown, string extends Emits ? never : Emits>;

/** Declares a `GET` of a view, an aggregate or a saga. */
export function get<Emits extends string = never>(
  path: string,
  target: Readable & Emitting<Emits>,
  options: RouteOptions = {},
): RouteTo<Emits> {
  if (typeof target?.get !== 'function') refuseDeclaration(`GET ${path} needs a view, an aggregate or a saga to show`);
  return target.get(toRouteSpec('get', path, options));
}

/**
 * Warns of a route that asks for a customer's token, and then shows or changes what any customer owns.
 * @param reach what a customer reaches, such as `every row of the view status`.
 */
export function warnOfSharedData({ path, roles, owner, shared }: RouteSpec, reach: string, method = 'GET'): string[] {
  if (!roles.includes('customer') || owner !== undefined || shared) return [];
  return [
    `${method} ${path} lets every customer reach ${reach}: name its "owner", or say "shared: true" if that is meant`,
  ];
}

export function toRouteSpec(verb: 'get' | 'post', path: string, options: RouteOptions): RouteSpec {
  if (!/^(\/([\w.~-]+|\{[A-Za-z_]\w*\}))+$/.test(path))
    refuseDeclaration(`${JSON.stringify(path)} is no path of a route: write it like /rooms/{roomId}`);
  const { owner, roles = owner === undefined ? ['operator'] : ['customer', 'operator'] } = options;
  const unknown = roles.find((role) => role !== 'customer' && role !== 'operator');
  if (unknown) refuseDeclaration(`${path} has the role ${String(unknown)}: there are customer and operator`);
  if (owner !== undefined && roles.length === 0) refuseDeclaration(`${path} has an owner, so it needs roles`);
  if (owner !== undefined && options.shared) refuseDeclaration(`${path} has an owner and is shared: choose one`);
  const params = [...path.matchAll(/\{(\w+)\}/g)].map(([, name = '']) => name);
  return { ...options, path, params, roles, operationId: verb + pascalCase(path.replaceAll('{', 'by-')) };
}
