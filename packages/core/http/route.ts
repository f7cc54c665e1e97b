import { parametersOf } from '@tradewind/chassis/http/path-template.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type { Part } from '../parts/part.ts';
import { withWarnings } from '../parts/with-warnings.ts';
import type { Chosen, Offering } from './endpoint.ts';
import { BUILT_IN_ROLES } from './roles.ts';
import type { FieldOptions, RouteOptions, RouteSpec, RuledOptions } from './spec.ts';

export type { RouteOptions, RouteSpec };

/** A part that can serve a `GET` route: a view, an aggregate or a saga. */
export interface Readable<Thing = unknown> {
  /** A phantom field that is never set. It only carries the type of what a route's rule sees. */
  readonly thing?: Thing;
  get(route: RouteSpec): Part<unknown, never>;
}

/** A part that can serve a `POST` route, such as a saga. */
export interface Writable<Thing = unknown, State = unknown> extends Pick<Readable<Thing>, 'thing'> {
  /** A phantom field for the type of a rule's third argument. */
  readonly ruledState?: State;
  post(route: RouteSpec): Part<unknown, never>;
}

export type Emitting<Emits extends string> = Pick<Part<unknown, Emits>, 'emits'>;

/** A route brings its target into the service, so the events that the target is known to emit count as published. */
export type RouteTo<Emits extends string> = Part<unknown, string extends Emits ? never : Emits>;

/** Declares a `GET` of a view, an aggregate or a saga. */
export function get<
  Emits extends string = never,
  Thing = unknown,
  Path extends string = string,
  Target = unknown,
  Shows extends string = string,
  Owner extends string = string,
>(
  path: Path,
  target: Target & Readable<Thing> & Emitting<Emits>,
  options?: RuledOptions<NoInfer<Thing>, undefined> & { owner?: Owner } & Pick<
      FieldOptions<never, never, Shows>,
      'shows'
    >,
): RouteTo<Emits> &
  Offering<
    'GET',
    Path,
    Target,
    Target extends { kind: 'query' } ? (string extends Owner ? never : Owner) : never,
    Chosen<string, never, Shows>
  >;
export function get(path: string, target: Readable, options: RouteOptions = {}): Part {
  if (typeof target?.get !== 'function') refuseDeclaration(`GET ${path} needs a view, an aggregate or a saga to show`);
  return declareRoute('get', path, options, (route) => target.get(route));
}

const OPTIONS: KnownOptions<RuledOptions<never> & FieldOptions> = {
  roles: 'guard',
  owner: 'guard',
  allow: 'guard',
  takes: 'guard',
  fixed: 'guard',
  shows: 'guard',
  shared: 'plain',
  summary: 'plain',
  bodyLimit: 'plain',
};

/**
 * Checks the options of a `get` or a `post`, and lets its target make the part.
 * @throws CodedError `declaration-invalid`
 */
export function declareRoute(
  verb: 'get' | 'post',
  path: string,
  options: RouteOptions & FieldOptions,
  toPart: (route: RouteSpec) => Part,
): Part {
  const subject = `${verb.toUpperCase()} ${path}`;
  const doubts = reviewOptions(subject, options, OPTIONS);
  const { roles = [], takes, shows } = options;
  if (!Array.isArray(roles)) refuseDeclaration(`the option roles of ${subject} must be a list`);
  for (const [option, fields = 'all'] of Object.entries({ takes, shows }))
    if (fields !== 'all' && !Array.isArray(fields))
      refuseDeclaration(`the option ${option} of ${subject} must be a list, or 'all'`);
  const spec = toTenantedSpec(verb, path, options);
  const route = {
    ...spec,
    operationId: operationIdOf(verb, path),
    keyScope: spec.operationId,
    takesToken: true as const,
  };
  if (verb === 'get') refuseFieldOptions(route, ['takes', 'fixed'], 'it has no body');
  return withWarnings(toPart(route), doubts);
}

/** Makes the id of a user's operation, such as `getRoomsByRoomId`. The ids of the runtime's own routes have a slash. */
export function operationIdOf(method: string, path: string): string {
  const end = path === '/' ? 'Root' : path.endsWith('/') ? 'Slash' : '';
  return method.toLowerCase() + pascalCase(path.slice(1).replaceAll('{', 'by-')) + end;
}

/** Refuses options that a kind of route could not keep. */
export function refuseFieldOptions(route: RouteSpec, options: (keyof FieldOptions)[], reason: string): void {
  const given = options.find((option) => route[option] !== undefined);
  if (given) refuseDeclaration(`${route.path} cannot have the option ${given}, since ${reason}`);
}

/** Describes a route that reaches the data of one tenant only, in a system that has tenants. */
export function toTenantedSpec(verb: 'get' | 'post', path: string, options: RouteOptions): RouteSpec {
  if ('allow' in options && typeof options.allow !== 'function')
    refuseDeclaration(`the option allow of ${path} must be a function`);
  return { ...toRouteSpec(verb, path, options), tenanted: true };
}

const SEGMENT = /^[\w.~@-]*(\{[A-Za-z_][\w-]*\}[\w.~@-]*)?(:[\w-]+)?$/;

function checkPath(path: string): void {
  const [first, ...segments] = String(path).split('/');
  const isValid = (each: string, at: number) =>
    each === '' ? at === segments.length - 1 : SEGMENT.test(each) && !/^(:|\.\.?$)/.test(each);
  if (first !== '' || segments.length === 0 || !segments.every(isValid))
    refuseDeclaration(
      `${JSON.stringify(path)} is not a valid path of a route: write it like /rooms/{roomId}. A segment may have letters, digits, . _ ~ @ -, one {parameter}, and a :verb at its end`,
    );
}

export function toRouteSpec(verb: 'get' | 'post', path: string, options: RouteOptions): RouteSpec {
  checkPath(path);
  const { owner, roles = owner === undefined ? ['operator'] : ['customer', 'operator'] } = options;
  const unusable = roles.find((role) => role !== 'customer' && role !== 'operator' && BUILT_IN_ROLES.includes(role));
  if (unusable)
    refuseDeclaration(`${path} has the role ${unusable}: there are customer, operator and the system's own`);
  if (owner !== undefined && roles.length === 0) refuseDeclaration(`${path} has an owner, so it needs roles`);
  if (owner !== undefined && options.shared) refuseDeclaration(`${path} has an owner and is shared: choose one`);
  const params = parametersOf(path);
  return { ...options, path, params, roles: [...roles], operationId: verb + pascalCase(path.replaceAll('{', 'by-')) };
}

/**
 * Refuses an `owner` that names no field of what the route shows.
 * @param what has these fields, such as `the view status`.
 */
export function checkOwner({ path, owner }: RouteSpec, fields: readonly string[], what: string): void {
  if (owner !== undefined && !fields.includes(owner))
    refuseDeclaration(`${path} has the owner ${owner}, which is not a field of ${what}`);
}
