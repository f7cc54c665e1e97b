import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';
import { z } from 'zod';
import { ownedFieldsOf } from '../aggregates/aggregate-routes.ts';
import { isAggregate } from '../aggregates/aggregate.ts';
import type { OwnOffering } from '../http/endpoint.ts';
import { checkExposure, ONLY_OWNER, OWN_CHECK } from '../http/exposure.ts';
import { findDefault, findDefaultOfPartial, findUnsendable } from '../http/json-schemas.ts';
import { operationIdOf, toRouteSpec, type RouteSpec } from '../http/route.ts';
import type { Part } from '../parts/part.ts';
import { isTables } from '../tables/definition.ts';
import type { TablesWrite } from '../tables/write.ts';
import type {
  Answers,
  Method,
  OwnRequest,
  OwnRoute,
  OwnRouteDefinition,
  OwnRouteOptions,
  ParamsIn,
  PartWrite,
  Reply,
  Usable,
  WriteTo,
} from './own-route-types.ts';

type Empty = z.ZodObject<Record<never, never>>;
type PathParams<Path, Given> = Record<Exclude<ParamsIn<Path>, keyof Given>, string> & Given;
type OutputOf<Schema extends z.ZodObject> = keyof Schema['shape'] extends never ? unknown : z.output<Schema>;
type InputOf<Schema extends z.ZodObject> = keyof Schema['shape'] extends never ? unknown : z.input<Schema>;
type EmitsOf<Used> = Used extends { emits?: infer Emits extends string }
  ? string extends Emits
    ? never
    : Emits
  : never;

const METHODS: readonly string[] = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'] satisfies Method[];

const OPTIONS: KnownOptions<Omit<OwnRoute, 'method' | 'path' | 'declaredAt'>> = {
  roles: 'guard',
  owner: 'guard',
  shared: 'plain',
  checksCaller: 'plain',
  key: 'guard',
  conditional: 'plain',
  uses: 'plain',
  params: 'guard',
  query: 'guard',
  body: 'guard',
  headers: 'plain',
  answers: 'plain',
  refusals: 'plain',
  write: 'plain',
  answer: 'plain',
  read: 'plain',
  summary: 'plain',
  operationId: 'plain',
  tag: 'plain',
  priority: 'plain',
  bodyLimit: 'plain',
};

/** The options of `get` and `post` that a route would not keep. */
const UNKEPT = ['allow', 'takes', 'fixed', 'shows'];

/**
 * Declares a route of any method and shape, on the parts in `uses`.
 * @throws CodedError `declaration-invalid`
 */
export function route<
  Verb extends Method,
  Path extends string,
  Given extends Answers,
  const Uses extends readonly Usable[] = [],
  Params extends z.ZodObject = Empty,
  Query extends z.ZodObject = Empty,
  Body extends z.ZodType = z.ZodUndefined,
  Write extends WriteTo<Uses[number]> | PartWrite | TablesWrite | undefined = WriteTo<Uses[number]> | undefined,
  // As constants, a status and a value of an enumeration keep their literal types.
  const Answered extends Reply<Given> = Reply<Given>,
  const Read extends Reply<Given> | (Verb extends 'GET' ? never : void) = Reply<Given>,
>(
  method: Verb,
  path: Path,
  definition: {
    /** The aggregates, sagas, views, queries, questions and other parts that the route reads or writes. */
    uses?: Uses;
    /** The schemas of those parameters of the path that are not just any text. */
    params?: Params;
    query?: Query;
    body?: Body;
  } & OwnRouteDefinition<
    NoInfer<OwnRequest<PathParams<Path, OutputOf<Params>>, OutputOf<Query>, z.output<Body>>>,
    Uses[number],
    Given,
    Write,
    Answered,
    Read
  >,
): Part<undefined, EmitsOf<Uses[number]>> & { readonly kind: 'route' } & OwnOffering<
    Verb,
    Path,
    { params: PathParams<Path, InputOf<Params>>; query: InputOf<Query>; body: z.input<Body>; answers: Given }
  >;
export function route(method: Method, path: string, definition: OwnRouteOptions): Part {
  const subject = `${method} ${path}`;
  if (!METHODS.includes(method)) refuseDeclaration(`the method of ${subject} must be one of ${METHODS.join(', ')}`);
  const unkept = UNKEPT.find((option) => option in asRecord(definition));
  if (unkept) refuseDeclaration(`${subject} can have no ${unkept}: its schemas and its own functions decide that`);
  const doubts = reviewOptions(subject, definition, OPTIONS);
  const { shared, ...options } = { ...definition };
  if (!Array.isArray(options.roles ?? [])) refuseDeclaration(`the option roles of ${subject} must be a list`);
  const spec = toRouteSpec('get', path, { ...options, shared: shared === true });
  const operationId = operationIdOf(method, path);
  const derived = { method, path, roles: spec.roles, declaredAt: new Error(`${subject} is declared here`) };
  const declared = { operationId, uses: [], answers: {}, ...definition, ...derived } as OwnRoute;
  const fault = findFault(declared) ?? findWrongSchema(declared, spec.params) ?? findWrongStatus(declared);
  if (fault) refuseDeclaration(`${subject} ${fault}`);
  for (const wrong of findWrongFields(declared)) refuseAndGoOn(`${subject} ${wrong}`);
  checkOwners(subject, declared);
  const { uses } = declared;
  checkReach(spec, declared);
  const part: OwnRoutePart = {
    kind: 'route',
    route: declared,
    uses: uses.flatMap(partsOf),
    unplayed: unplayedIn(uses),
    warnings: () => doubts,
    ...needsForTables(subject, declared),
  };
  return part;
}

export interface OwnRoutePart extends Part {
  readonly kind: 'route';
  readonly route: OwnRoute;
}

export function isOwnRoute(part: { kind: string }): part is OwnRoutePart {
  return part.kind === 'route';
}

/**
 * A route that can write tables needs the store, which commits its writes and keeps their keys.
 * @throws CodedError `declaration-invalid` if no erasure would reach its rows
 */
function needsForTables(subject: string, { write, uses }: OwnRoute): Pick<Part, 'needs'> {
  const tables = uses.find(isTables);
  if (!write || !tables) return {};
  if (tables.definition.people === undefined)
    refuseDeclaration(
      `${subject} can write its tables, so tables(…) needs the option people: { export, erase }, or 'none' if the rows are about nobody`,
    );
  return { needs: () => ({ store: true }) };
}

/** A route that uses only settings reaches no data. One that uses only ports or questions can have no `owner`. */
function checkReach(spec: RouteSpec, { method, uses, checksCaller }: OwnRoute): void {
  if (uses.every(({ kind }) => kind === 'settings')) return;
  const guards = uses.some(canHaveOwner) ? `${ONLY_OWNER}, or ${OWN_CHECK}` : OWN_CHECK;
  checkExposure(spec, { method, reach: 'all that its functions look up or write', guards, checksCaller });
}

function findFault({ method, uses, write, answer, read, key = 'optional' }: OwnRoute): string | undefined {
  const given = [write, answer, read].filter((each) => each !== undefined);
  const faults: [isWrong: boolean, says: string][] = [
    [!Array.isArray(uses) || uses.some((each: Usable) => !each?.kind), 'needs a list of parts and queries in "uses"'],
    [given.some((each) => typeof each !== 'function'), 'needs functions as its "write", "answer" and "read"'],
    [Boolean(write) !== Boolean(answer), 'needs "write" and "answer" together'],
    [given.length === 0, 'needs the function "read", or "write" and "answer"'],
    [method === 'GET' && Boolean(write), 'must not write, since any client or proxy may repeat a GET'],
    [!['optional', 'required', 'none'].includes(key), 'has a "key" that is neither optional, required nor none'],
    [key === 'required' && !write, 'requires a key, but has no "write"'],
  ];
  return faults.find(([isWrong]) => isWrong)?.[1];
}

function findWrongSchema({ method, params, query, body }: OwnRoute, inPath: string[]): string | undefined {
  const loose = Object.entries({ params, query }).find(([, each]) => each && typeof each.shape !== 'object');
  if (loose) return `needs a z.object({ … }) as its "${loose[0]}"`;
  if (body && (method === 'GET' || !(body instanceof z.ZodType)))
    return 'needs a schema as its "body", and no GET has one';
  const stray = Object.keys(params?.shape ?? {}).find((name) => !inPath.includes(name));
  return stray && `has ${stray} in its "params", which its path lacks`;
}

function findWrongFields(own: OwnRoute): string[] {
  const unsendable = [own.params, own.query, own.body].map((each) => each && findUnsendable(each));
  return [...unsendable, own.method === 'PATCH' && own.write && findOverwritten(own)].flatMap((each) => each || []);
}

/** A field that a patch does not name must stay as it is (RFC 5789). */
function findOverwritten({ body, uses }: OwnRoute): string | undefined {
  const messages = uses
    .filter(isAggregate)
    .flatMap(({ commands, contract }) => [...commands, ...Object.values(contract.events)]);
  const [place, field] =
    [
      ['its body', body && findDefault(body)],
      ...messages.map((each) => [nameOf(each), findDefaultOfPartial(each.definition.schema)]),
    ].find(([, found]) => found) ?? [];
  return (
    field &&
    `would reset ${field} when a client leaves it out, since it has a default in ${place}, which partial() keeps: give the default only to the schema that creates`
  );
}

/** The gateway takes a 401 for distrust, and repeats what has failed with 5xx. Only a refusal may have 401. */
function findWrongStatus({ answers, refusals = {} }: OwnRoute): string | undefined {
  const statuses = Object.keys(asRecord(answers));
  if (statuses.length === 0) return 'needs "answers", such as { 200: schema } or { 204: null }';
  const odd = statuses.find((status) => !/^[2-4]\d\d$/.test(status) || status === '401');
  if (odd) return `cannot answer with ${odd}: "answers" takes 200 to 499, and 401 needs a Refusal`;
  const wrong = Object.entries(refusals).find(([, each]) => !isRefusalStatus(each));
  return wrong && `needs a status from 400 to 499 for its refusal ${wrong[0]}, or 503 if it is not kept`;
}

/** The gateway passes on a 503 that has a service's own code. It asks the caller to come back, so it cannot be kept. */
function isRefusalStatus(spec: unknown): boolean {
  const { status = spec, kept } = asRecord(spec);
  return /^4\d\d$/.test(String(status)) || (status === 503 && !kept);
}

/** With `owner`, each used part that has data either has that field, or is listed in `shared`. */
function checkOwners(subject: string, { owner, shared, uses }: OwnRoute): void {
  if (owner === undefined) {
    if (Array.isArray(shared))
      refuseDeclaration(`${subject} lists shared parts, so it needs an "owner" for the others`);
    return;
  }
  const owned = uses.filter((each) => canHaveOwner(each) && !isSharedIn({ shared }, each));
  if (owned.length === 0) refuseDeclaration(`${subject} has the owner ${owner}, but uses nothing that has an owner`);
  const open = owned.find((each) => fieldsOf(each)?.includes(owner) === false);
  if (open)
    refuseDeclaration(
      `${subject} has the owner ${owner}, which the ${open.kind} ${open.name} lacks: list that in "shared" if every customer may reach it`,
    );
}

export function isSharedIn({ shared }: { shared?: OwnRoute['shared'] | undefined }, used: Usable): boolean {
  return Array.isArray(shared) && shared.includes(used);
}

/** The columns of tables are unknown here, so a write to them is checked by the rows that it returns. */
function canHaveOwner(used: Usable): boolean {
  return isTables(used) || fieldsOf(used) !== undefined;
}

/** Lists the fields that can name the owner in an aggregate, a saga, a view or a query; undefined for any other part. */
function fieldsOf(used: Usable): string[] | undefined {
  if (isAggregate(used)) return ownedFieldsOf(used.rules)[0];
  const { row, input, single, definition } = asRecord(used);
  const keysOf = (schema: unknown) => Object.keys(asRecord(asRecord(schema)['shape']));
  if (used.kind === 'saga') return keysOf(asRecord(asRecord(asRecord(definition)['input'])['definition'])['schema']);
  if (used.kind === 'query') return keysOf(row).filter((field) => single || keysOf(input).includes(field));
  return used.kind === 'view' ? keysOf(row) : undefined;
}

/** A query is no part of its service, but its tables and projections are. */
export function partsOf(used: Usable): Part[] {
  const { tables, projections } = asRecord(used);
  return (used.kind === 'query' ? [tables, projections].flat() : [used]) as Part[];
}

/** Names the queries, since a simulation runs no SQL. */
export function unplayedIn(uses: readonly Usable[]): string | undefined {
  const queries = uses.filter(({ kind }) => kind === 'query').map(({ name }) => `the query ${name}`);
  return queries.join(', ') || undefined;
}
