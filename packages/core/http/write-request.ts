import { rolesOf, toPrincipal } from '@tradewind/chassis/http/caller.ts';
import { mapErrorToProblem, REFUSED } from '@tradewind/chassis/http/map-error.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Caller, RouteRequest, RouteResponse } from '@tradewind/chassis/http/route.ts';
import { requestInvalid, validate } from '@tradewind/chassis/http/validation.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import type { Owner } from '../commands/engine-events.ts';
import { ID_RULE, isStreamId, toStreamId } from '../parts/stream-id.ts';
import { isolate } from '../state/isolation.ts';
import { ValueTaken } from '../unique/rule.ts';
import { fromText } from './from-text.ts';
import type { RouteSpec } from './route.ts';
import { listedIn, type RuleCaller } from './spec.ts';

export const streamId = z.string().refine(isStreamId, ID_RULE);

/** The schema of the response to every write request. */
export const writtenSchema = z.strictObject({
  id: z.string(),
  after: z.string().meta({ description: 'Pass it to a view as `?after=` to read this write.' }),
});

/** Reads a command, or the input of a saga, from a request: from its path, its body and its caller. */
export class WriteRequest {
  /** The schemas that validate the route's path parameters and body. */
  readonly schemas: { params?: z.ZodType; body: z.ZodType };
  /** For each field, the schema of a body that has only this field. */
  readonly #alone: Map<string, z.ZodObject>;
  /** The checks of the schema that span several fields. The fields themselves are parsed before, and only once. */
  readonly #whole: z.ZodType;
  /** The fields that no caller can send. They get the value in `fixed`, or their default. */
  readonly #filled: string[];
  readonly #route: RouteSpec;
  readonly #idField: string;

  /** @throws CodedError `declaration-invalid` */
  constructor(schema: z.ZodType, route: RouteSpec, idField: string) {
    const { path, params, owner, fixed = {} } = route;
    const takes = listedIn(route.takes) ?? [];
    if (!('shape' in schema)) refuseDeclaration(`POST ${path} needs a schema that is a z.object`);
    const { shape, def } = schema as z.ZodObject;
    const named = [...params, ...(owner === undefined ? [] : [owner]), ...takes, ...Object.keys(fixed)];
    const missing = named.find((field) => !Object.hasOwn(shape, field));
    if (missing !== undefined) refuseDeclaration(`POST ${path} names ${missing}, which is not a field of its input`);
    const inBody = Object.entries(shape)
      .filter(([field]) => isInBody(route, field))
      .map(([field, each]) => [field, toBodyField(each, field === owner, field === idField)] as const);
    const body = z.strictObject(Object.fromEntries(inBody));
    this.schemas = {
      ...(params.length > 0 && {
        params: z.strictObject(Object.fromEntries(params.map((each) => [each, toPathSchema(shape[each])]))),
      }),
      body: body.safeParse({}).success ? body.optional() : body,
    };
    this.#alone = new Map(Object.entries(shape).map(([field, each]) => [field, z.object({ [field]: each })]));
    const parsed = Object.fromEntries(Object.keys(shape).map((field) => [field, z.unknown().optional()]));
    this.#whole = (schema as z.ZodObject).clone({ ...def, shape: parsed });
    const isFilled = (field: string) => Object.hasOwn(fixed, field) || (field !== idField && !params.includes(field));
    this.#filled = Object.keys(shape).filter((field) => !isInBody(route, field) && isFilled(field));
    checkFilled(route, this.#filled, shape);
    this.#route = route;
    this.#idField = idField;
  }

  /**
   * Reads the scoped id and the data from a request. If the request has no id, one is generated.
   * @throws Problem `request-invalid` · `forbidden`
   */
  read({ params, body, caller, tenant }: RouteRequest, random: Random): { id: string; data: unknown } {
    const { owner } = this.#route;
    // An absent body still gets the defaults of its fields.
    const sent = body ?? validate(this.schemas.body, {}, 'body');
    const given: Record<string, unknown> = { ...(sent as object), ...(params as object), ...this.#fill() };
    if (owner !== undefined)
      given[owner] ??= this.#parse(owner, caller.role === 'customer' ? caller.customerId : undefined);
    given[this.#idField] ??= this.#parse(this.#idField, random.id());
    const data = validate(this.#whole, given, 'body') as Record<string, unknown>;
    if (!isOwnedBy(caller, this.#route, data)) throw new Problem('forbidden', 'A customer acts for themselves only.');
    const id = data[this.#idField];
    const place = this.#route.params.includes(this.#idField) ? 'path' : 'body';
    const scoped = toStreamId(tenant, id);
    if (!scoped) throw requestInvalid([{ pointer: `/${place}/${this.#idField}`, detail: ID_RULE }]);
    return { id: scoped, data };
  }

  #fill(): Record<string, unknown> {
    const values = this.#filled.map(
      (field) => [field, this.#parse(field, isolate(this.#route.fixed?.[field]))] as const,
    );
    return Object.fromEntries(values.filter(([, value]) => value !== undefined));
  }

  /** Parses a value that the route fills in, such as the caller's id, as if the body had it. */
  #parse(field: string, value: unknown): unknown {
    return validate(this.#alone.get(field) ?? z.object({ [field]: z.never() }), { [field]: value }, 'body')[field];
  }
}

/** A field that is no text, such as a number, is read from the text in the path. */
export function toPathSchema(field: z.ZodType): z.ZodType {
  const { type } = z.toJSONSchema(field, { io: 'input', unrepresentable: 'any' });
  return type === 'string' ? field : fromText(field);
}

/** The route fills in a missing id, and a customer's own id as the owner. Only a description can say that operators must send that. */
function toBodyField(field: z.core.$ZodType, isOwner: boolean, isId: boolean): z.core.$ZodType {
  if (!isOwner) return isId ? z.optional(field) : field;
  const ofOperator = z.safeParse(field, undefined).success ? '' : ' Required with the token of an operator.';
  const own = z.globalRegistry.get(field)?.description ?? '';
  return z
    .optional(field)
    .describe(`${own} A customer may leave this out, since it is their own id.${ofOperator}`.trim());
}

function isInBody({ params, owner, takes, fixed = {} }: RouteSpec, field: string): boolean {
  return (
    !params.includes(field) &&
    !Object.hasOwn(fixed, field) &&
    (field === owner || (listedIn(takes)?.includes(field) ?? true))
  );
}

/** Checks that each field that no caller can send gets a value that fits it. */
function checkFilled({ path, params, owner, takes, fixed = {} }: RouteSpec, filled: string[], shape: z.ZodRawShape) {
  for (const field of filled) {
    if ([...params, ...(listedIn(takes) ?? []), owner].includes(field))
      refuseDeclaration(`POST ${path} fixes ${field}, and also takes it from its caller: choose one`);
    const { error } = z.safeParse(shape[field] ?? z.never(), fixed[field]);
    if (!error) continue;
    refuseDeclaration(
      Object.hasOwn(fixed, field)
        ? `POST ${path} fixes ${field} to a value that does not fit: ${error.issues[0]?.message}`
        : `POST ${path} does not take ${field}, which has no default: add it to "takes", or give it a value in "fixed"`,
    );
  }
}

/** Returns the owner whom a route binds a caller to; undefined for an operator, and on a route without `owner`. */
export function ownerBy(caller: Caller, { owner }: Pick<RouteSpec, 'owner'>): Owner | undefined {
  return owner !== undefined && caller.role === 'customer' ? { field: owner, id: caller.customerId } : undefined;
}

/** Whether the caller may read or change a record with these fields, by the route's `owner` option. */
export function isOwnedBy(caller: Caller, { owner }: Pick<RouteSpec, 'owner'>, fields: unknown): boolean {
  if (owner === undefined || caller.role !== 'customer') return true;
  return (fields as Record<string, unknown> | null | undefined)?.[owner] === caller.customerId;
}

/**
 * Whether a route's own rule lets the caller reach a thing. Only `true` allows, so that a promise does not.
 * @param state for a command: the state of its aggregate.
 */
export function isAllowed(caller: Caller, route: Pick<RouteSpec, 'allow'>, thing: unknown, state?: unknown): boolean {
  if (!route.allow) return true;
  return route.allow(toRuleCaller(caller), isolate(thing) as never, isolate(state) as never) === true;
}

export function toRuleCaller(caller: Caller): RuleCaller {
  return { id: toPrincipal(caller).authid, roles: rolesOf(caller), tenant: caller.tenant };
}

/** Whether the caller may see a thing, by the route's `owner` and its own rule. */
export function isVisible(caller: Caller, route: Pick<RouteSpec, 'owner' | 'allow'>, thing: unknown): boolean {
  return isOwnedBy(caller, route, thing) && isAllowed(caller, route, thing);
}

/** @throws Problem `forbidden` unless the route's own rule allows a write. */
export function checkAllowed(...asked: Parameters<typeof isAllowed>): void {
  if (!isAllowed(...asked)) throw new Problem('forbidden', 'The rule of this route does not allow that.');
}

/**
 * Returns the schema of a path whose only parameter is an id.
 * @throws CodedError `declaration-invalid`
 */
export function idParam({ path, params }: RouteSpec): { schema: z.ZodType; read(params: unknown): string } {
  const [name] = params;
  if (name === undefined || params.length > 1) refuseDeclaration(`${path} needs one parameter, the id: ${path}/{id}`);
  return { schema: z.strictObject({ [name]: streamId }), read: (given) => String(asRecord(given)[name]) };
}

export function toLineage(correlationid: string, { requestId, traceparent, tenant }: RouteRequest): Lineage {
  return {
    correlationid,
    causationid: requestId,
    ...(traceparent !== undefined && { traceparent }),
    ...tenantField(tenant),
  };
}

/** Turns a `Refusal` from the user's code into a 409 response with the refusal's code. */
export async function answerRefusals(request: RouteRequest, work: Promise<RouteResponse>): Promise<RouteResponse> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return toRefusalResponse(request, error);
  }
}

export function toRefusalResponse({ requestId }: RouteRequest, refusal: Refusal): RouteResponse {
  const { code, message } = refusal;
  const errors = refusal instanceof ValueTaken ? [{ pointer: `/body/${refusal.field}`, detail: message }] : undefined;
  const problem = new Problem(code, message, { errors });
  return mapErrorToProblem(problem, code === 'id-expired' ? {} : { [code]: REFUSED }, requestId).response;
}
