import { rolesOf } from '@tradewind/chassis/http/caller.ts';
import { PATH_PARAMETER } from '@tradewind/chassis/http/path-template.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import type { RouteAction, Served } from '@tradewind/core/http/served.ts';
import type { Saga } from '@tradewind/core/sagas/saga.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { Query } from '@tradewind/core/tables/query/definition.ts';
import type { View, ViewTotals } from '@tradewind/core/views/declared-view.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type CommandType } from '@tradewind/messages/contract.ts';
import { embedErrors } from './errors.ts';

type Target =
  CommandType | Pick<Saga, 'kind' | 'name' | 'definition'> | Pick<View | ViewTotals | Query, 'kind' | 'name'>;

/** A call of a handle, before it has a route. */
export interface Call {
  action: RouteAction;
  target: Target;
  /** The id of a saga, or the key of a row. */
  id?: string | number;
  /** The input, the command's data, or the values to filter by. Those that the path does not take are left over. */
  fields?: unknown;
}

/** A path with its parameters filled in, and the fields that remain for the body or the query. */
export interface Addressed {
  path: string;
  rest: Record<string, unknown>;
}

const DECLARATIONS: Record<RouteAction, string> = {
  start: "post('/PATH', saga)",
  cancel: "post('/PATH/{id}/cancel', saga.cancel)",
  reply: "post('/PATH/{id}/VERB', saga.reply(event))",
  progress: "get('/PATH/{id}', saga)",
  send: "post('/PATH', command)",
  get: "get('/PATH/{key}', view)",
  list: "get('/PATH', view)",
  query: "get('/PATH', query)",
  totals: "get('/PATH', view.totals.NAME)",
};

/**
 * Creates the function that finds the declared route of a call. Of several routes it takes the first that the caller's
 * role may use, and whose path the call can fill. If the role may use none, the route that it takes will refuse the call.
 * The function throws CodedError `route-missing`.
 */
export function createRouteFinder(services: readonly DeclaredService[]): (caller: Caller, call: Call) => Addressed {
  const all = services.flatMap(({ name, parts }) =>
    parts.flatMap(({ serves }) => (serves ? [{ name, ...serves }] : [])),
  );
  return (caller, call) => {
    const label = labelOf(call.target);
    const alike = all.filter(({ action, target }) => action === call.action && labelOf(target as Target) === label);
    // A bundler may give the application its own copy of a part, which then counts by its name. Views of two services
    // may have the same name.
    const isOwn = ({ target }: Served) => target === call.target;
    const isCopy = !all.some(isOwn) && new Set(alike.map(({ name }) => name)).size === 1;
    const declared = isCopy ? alike : alike.filter(isOwn);
    const [first] = declared;
    if (!first)
      throw embedErrors.error(
        'route-missing',
        `${label} has no route to ${call.action}: declare ${DECLARATIONS[call.action]}`,
      );
    const allowed = declared.filter(
      ({ route: { roles } }) => roles.length === 0 || roles.some((role) => rolesOf(caller).includes(role)),
    );
    const candidates = allowed.length > 0 ? allowed : declared;
    return candidates.map((served) => address(served, call)).find(Boolean) ?? refusePaths(candidates);
  };
}

function labelOf(target: Target): string {
  if (target.kind === 'command') return `the command ${nameOf(target)}`;
  return target.kind === 'saga'
    ? `the saga ${target.definition.contract.service}.${target.name}`
    : `the ${target.kind} ${target.name}`;
}

function address(
  { route: { path, params }, keyParam = params[0] }: Served,
  { id, fields }: Call,
): Addressed | undefined {
  const values: Record<string, unknown> = { ...asRecord(fields), ...(id !== undefined && { [String(keyParam)]: id }) };
  if (!params.every((name) => fitsPath(values[name]))) return undefined;
  return {
    path: path.replaceAll(PATH_PARAMETER, (_, name: string) => encodeURIComponent(String(values[name]))),
    rest: Object.fromEntries(
      Object.entries(values).filter(([name, value]) => !params.includes(name) && value !== undefined),
    ),
  };
}

function fitsPath(value: unknown): boolean {
  return typeof value === 'string'
    ? value !== '' && value.isWellFormed()
    : ['number', 'boolean'].includes(typeof value);
}

function refusePaths(candidates: Served[]): never {
  const paths = candidates.map(({ route }) => route.path).join(' or ');
  throw embedErrors.error('route-missing', `the call lacks a value for a parameter of ${paths}`);
}
