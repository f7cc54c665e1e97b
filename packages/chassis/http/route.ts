import type { Readable } from 'node:stream';
import type { z } from 'zod';
import type { VersionCheck } from './preconditions.ts';
import type { Problem, ProblemKinds } from './problem.ts';
import type { RawRequest } from './raw.ts';

/**
 * The identity of a request's sender. `service` is another service of the platform; `listener` is a program that reads
 * the log.
 */
export type Caller = Membership &
  (
    | { role: 'anonymous' }
    /** A customer is any user of the product, also one who has only roles of the system's own. */
    | { role: 'customer'; customerId: string }
    /** `actor` names the person when several people share one operator account, such as that of the command line. */
    | { role: 'operator'; name: string; actor?: string }
    | { role: 'listener'; name: string }
    | { role: 'service'; name: string }
  );

/** What a token says of its bearer in a system that declares roles or tenants. */
export interface Membership {
  tenant?: string;
  /** All roles of a caller who has some of the system's own. Other callers have their `role` alone. */
  roles?: readonly string[];
  /** Set at the gateway if the caller's id or tenant is encoded: those claims as the identity provider wrote them. */
  claimed?: { subject: string; tenant?: string };
}

export type Role = Caller['role'];

export interface RouteRequest<Params = unknown, Query = unknown, Body = unknown> {
  params: Params;
  query: Query;
  body: Body;
  /** The request headers, with lower-case names. */
  headers: Record<string, string>;
  caller: Caller;
  /** On a `tenanted` route: the tenant that the request acts for, as messages name it. */
  tenant?: string;
  /** The time at which the caller stops waiting, in epoch milliseconds. */
  deadline: number;
  /** Set on routes that take an `Idempotency-Key`, if the request has one: key, scope and fingerprint of the request. */
  idempotency?: IdempotencyKey;
  /**
   * Set on a route with `conditional: true`, if the request has `If-Match` or `If-None-Match`. The route calls it with the
   * version of the state that it has loaded, and must then append with that expected version.
   */
  checkVersion?: VersionCheck;
  /**
   * Set if a gateway in this process repeats the request for `Prefer: wait`: the 202 that it got first. The route then need
   * not look that up by the key.
   */
  accepted?: RouteResponse;
  /** On a route with `takesUnfit`: why the body of a request with a key does not fit the schema. `body` is then undefined. */
  unfit?: Problem;
  /** The unparsed request. It is set on routes with `raw: true`. */
  raw?: RawRequest;
  /** The request's id, which becomes the causation id of the events and messages that it leads to. */
  requestId: string;
  traceparent?: string;
  /** The W3C `tracestate`. Pass it on with `traceparent` when you call another system. */
  tracestate?: string;
}

/**
 * A request's idempotency key. It is unique within its scope, which is caller and operation. `fingerprint` identifies
 * the request.
 */
export interface IdempotencyKey {
  scope: string;
  /** The key, without the quotes that the header may have. */
  key: string;
  fingerprint: string;
}

/** Parts the values of a response's `set-cookie`, the one header whose lines cannot be joined by commas. */
export const COOKIE_BREAK = '\n';

export interface RouteResponse {
  status: number;
  /**
   * The response body. It is sent as JSON, or unchanged if it is a string or a Buffer (`content-type` then defaults to
   * text/plain).
   */
  body?: unknown;
  /** The streamed remainder of a text or a Buffer in `body`. Such a response has no entity tag. */
  rest?: Readable;
  /** The response headers. Put the state's version in `etag`, such as `"7"`: the handler adds a digest of the body. Each line of `set-cookie` is a cookie. */
  headers?: Record<string, string>;
}

/** One operation: its request, its responses, and who may call it. OpenAPI is generated from it. */
export interface Route<
  P extends z.ZodType = z.ZodType,
  Q extends z.ZodType = z.ZodType,
  B extends z.ZodType = z.ZodType,
> {
  method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** The path in OpenAPI syntax, such as `/orders/{orderId}`. */
  path: string;
  operationId: string;
  /** The name under which idempotency keys are stored, if that is not `operationId`. */
  keyScope?: string | undefined;
  summary: string;
  tag: string;
  /** `internal` routes are not offered by the gateway. */
  audience: 'public' | 'internal';
  /** The roles that may call the route; if empty, everyone may, without a token. Other services always may. */
  roles: (Role | (string & {}))[];
  /** Says that `handle` keeps each caller to their own data. Beyond operators, a hand-written route needs this or `shared`. */
  checksCaller?: boolean;
  /** Says that each caller may reach all that the route serves. */
  shared?: boolean;
  /**
   * Says that the route keeps tenants apart. With `true` it runs for the request's tenant; with `'by-content'` it finds
   * the tenant itself, as a webhook does. No other route takes a caller who has a tenant.
   */
  tenanted?: boolean | 'by-content';
  /** Makes the gateway require a token even though `roles` is empty. */
  needsToken?: boolean;
  /** Tells OpenAPI that a route without `roles` also answers by the caller's token, if there is one. */
  takesToken?: boolean | undefined;
  /** The route's priority for load shedding: the gateway refuses lower priorities first. Default 0. */
  priority?: number;
  /** Whether the route requires an `Idempotency-Key` header. */
  idempotent?: boolean;
  /** Whether the route takes that header without requiring it. The gateway repeats only the requests that have it. */
  keyOptional?: boolean;
  /** Whether `handle` also gets a request with a key whose body does not fit, and refuses it itself. The runtime sets this. */
  takesUnfit?: boolean;
  /**
   * Whether the route supports `If-Match` and `If-None-Match` by calling `checkVersion`. Other writes refuse these
   * headers, unless they name them.
   */
  conditional?: boolean;
  /** Whether the route reads the request's bytes itself, and handles entity tags and preconditions itself. */
  raw?: boolean;
  /** Tells OpenAPI that the route may answer with any status and any media type, as a router may. */
  answersFreely?: boolean;
  /** For a route with `raw`: describes its body, of any media type, for OpenAPI. */
  rawBody?: string;
  /** Headers that a request must have, and that the gateway forwards besides its usual ones. `handle` checks them. */
  headers?: readonly string[];
  /** Further headers that the gateway forwards, and that a request may lack. */
  optionalHeaders?: readonly string[];
  /** The largest body that the route takes, in bytes. Default 100 KB. */
  bodyLimit?: number;
  /** The field of the body or the path that names the thing which the route changes. */
  idField?: string;
  /** Whether a caller's requests without that field all change the same thing. Otherwise each makes a new one. */
  impliesId?: boolean;
  /** The name of the webhook that the route belongs to. The gateway counts and logs its refused requests. */
  webhook?: string;
  /** For a `GET` that the gateway can serve as an event stream: the name of its source of changes. */
  live?: string;
  params?: P;
  query?: Q;
  body?: B;
  responses: Record<number, ResponseSpec>;
  /** The codes of the route's own problems. The general ones are added. */
  problems: string[];
  /** The kinds of problems that hold for this route alone. They go before those of its service, and the general ones. */
  ownProblems?: ProblemKinds;
  /** Whether the user has chosen the route's whole shape. Its errors then have the shape that the system declares, if any. */
  ownShape?: boolean;
  handle(request: RouteRequest<z.infer<P>, z.infer<Q>, z.infer<B>>): Promise<RouteResponse>;
}

export interface ResponseSpec {
  description: string;
  schema?: z.ZodType;
  contentTypes?: string[];
  headers?: Record<string, string>;
}

/** Defines a route, with `handle` typed by the route's schemas. */
export function defineRoute<P extends z.ZodType, Q extends z.ZodType, B extends z.ZodType>(
  definition: Route<P, Q, B>,
): Route {
  return definition as Route;
}
