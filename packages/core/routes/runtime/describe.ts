import { REFUSED } from '@tradewind/chassis/http/map-error.ts';
import { parametersOf } from '@tradewind/chassis/http/path-template.ts';
import { generalProblems, type ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import type { ResponseSpec, Route } from '@tradewind/chassis/http/route.ts';
import { z } from 'zod';
import { isAggregate } from '../../aggregates/aggregate.ts';
import { aggregateProblems } from '../../aggregates/runtime/routes.ts';
import { describeRoute } from '../../http/describe-route.ts';
import { fromText } from '../../http/from-text.ts';
import { toPathSchema } from '../../http/write-request.ts';
import { decodeWrite } from '../../http/write-token.ts';
import type { PartContext } from '../../parts/part.ts';
import type { Trait } from '../../sagas/domain/events.ts';
import { sagaProblems } from '../../sagas/routes/problems.ts';
import { isSaga } from '../../sagas/saga.ts';
import { isTables } from '../../tables/definition.ts';
import { viewProblems } from '../../views/problems.ts';
import { after } from '../../views/reading/paging.ts';
import type { OwnRoute } from '../own-route-types.ts';
import { describeAnswer } from './replies.ts';

const KNOWN: ProblemKinds = {
  ...generalProblems,
  ...aggregateProblems,
  ...sagaProblems,
  ...viewProblems,
  'value-taken': { status: 409, title: 'Another one has this value', help: '`errors` names the field.' },
};

/** Describes a route of `route(…)`: everything but its `handle`. */
export function describeOwnRoute(own: OwnRoute, context: PartContext): Omit<Route, 'handle'> {
  const { method, path, operationId, roles, summary, bodyLimit, tag, priority, body } = own;
  const names = parametersOf(path);
  const spec = { path, params: names, operationId, roles, summary, bodyLimit, tenanted: true };
  const ownProblems = problemsOf(own);
  return {
    ...describeRoute(context, spec, `${method} ${path}`),
    ...withoutAbsent({
      tag,
      priority,
      body,
      optionalHeaders: headersOf(own),
      params: paramsOf(own, names),
      query: queryOf(own),
    }),
    ...writeFieldsOf(own),
    method,
    takesToken: true,
    ownShape: true,
    responses: responsesOf(own),
    problems: Object.keys(ownProblems),
    ownProblems,
  };
}

function withoutAbsent<Fields extends object>(fields: Fields): Partial<Fields> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Partial<Fields>;
}

/** A `PUT` that starts a saga never replaces one, so it takes `If-None-Match` although a saga has no version. */
function headersOf({ method, write, uses, conditional, headers }: OwnRoute): OwnRoute['headers'] {
  const putsSaga = method === 'PUT' && write && uses.some(isSaga) && !uses.some(isAggregate);
  const isNamed = headers?.some((name) => name.toLowerCase() === 'if-none-match');
  return putsSaga && conditional === undefined && !isNamed ? [...(headers ?? []), 'If-None-Match'] : headers;
}

function writeFieldsOf({
  write,
  key,
  uses,
  conditional,
}: OwnRoute): Pick<Route, 'idempotent' | 'keyOptional' | 'conditional'> {
  if (!write) return {};
  return {
    ...(key === 'required' ? { idempotent: true } : key !== 'none' && { keyOptional: true }),
    conditional: conditional ?? uses.some(isAggregate),
  };
}

function paramsOf({ params = z.object({}) }: OwnRoute, names: string[]): z.ZodObject | undefined {
  const shape = names.map((name) => [name, toPathSchema((params.shape[name] as z.ZodType) ?? z.string())] as const);
  return names.length > 0 ? params.safeExtend(Object.fromEntries(shape) as never) : undefined;
}

/** The typed client adds the tokens of its writes to each read as `after`, also where the route has its own parameter of that name. */
function queryOf({ method, query, uses }: OwnRoute): z.ZodObject | undefined {
  const waits = method === 'GET' && uses.some(({ kind }) => kind === 'view' || kind === 'query');
  const fields = Object.entries((query?.shape ?? {}) as Record<string, z.ZodType>).map(
    ([name, schema]) =>
      [name, name === 'after' ? z.preprocess(withoutTokens, fromText(schema)) : fromText(schema)] as const,
  );
  const shape = { ...(waits && { after }), ...Object.fromEntries(fields) };
  return query || waits ? (query ?? z.object({})).safeExtend(shape as never) : undefined;
}

function withoutTokens(given: unknown): unknown {
  if (typeof given !== 'string') return given;
  const parts = given.split(',');
  const first = parts.findIndex((each) => !decodeWrite(each));
  return first < 0 ? undefined : parts.slice(first).join();
}

function responsesOf({ answers, write }: OwnRoute): Route['responses'] {
  const own = Object.entries(answers).map(([status, spec]): [string, ResponseSpec] => [status, describeAnswer(spec)]);
  const refused = { description: 'Refused; `code` says why.', contentTypes: ['application/problem+json'] };
  return Object.fromEntries(write ? [[409, refused], ...own] : own);
}

/** Returns the problems that the used parts can lead to, and the declared refusals. */
function problemsOf({ uses, write, owner, refusals = {} }: OwnRoute): ProblemKinds {
  const has = (...kinds: string[]) => uses.some(({ kind }) => kinds.includes(kind));
  const writesTo = (kind: string) => write !== undefined && has(kind);
  const steps = uses.filter(isSaga).flatMap(({ definition }) => [...definition.steps.values()]);
  const hasTrait = (trait: Trait) => steps.some(({ traits }) => traits?.includes(trait));
  const brought: [applies: boolean, ...codes: string[]][] = [
    [has('view', 'query'), 'view-behind', 'view-rebuilding', 'view-unavailable'],
    [writesTo('saga'), 'saga-exists', 'saga-unknown', 'saga-confirmed', 'saga-at-pivot'],
    [writesTo('saga') && hasTrait('reply'), 'saga-not-asking'],
    [writesTo('saga') && hasTrait('cutoff'), 'saga-not-cancellable'],
    [write !== undefined && owner !== undefined && uses.some(isTables), 'row-unknown'],
    [writesTo('aggregate') && owner !== undefined, 'aggregate-unknown'],
    [writesTo('aggregate') && uses.some((each) => isAggregate(each) && each.rules.unique), 'value-taken'],
  ];
  const codes = [...brought.flatMap(([applies, ...each]) => (applies ? each : [])), ...Object.keys(refusals)];
  return Object.fromEntries(
    codes.map((code) => {
      const given = refusals[code];
      const title = code.charAt(0).toUpperCase() + code.slice(1).replaceAll('-', ' ');
      const known = Object.hasOwn(KNOWN, code) ? KNOWN[code] : undefined;
      const { kept: _, ...texts } = typeof given === 'number' ? { status: given } : { ...given };
      return [code, { ...REFUSED, title, ...known, ...texts }];
    }),
  );
}
