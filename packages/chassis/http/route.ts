import type { z } from 'zod';
import type { VersionCheck } from './preconditions.ts';
import type { RawRequest } from './raw.ts';

/** Who calls. `service` is another service of the platform; `listener` is a program that reads the log. */
export type Caller =
  | { role: 'anonymous' }
  | { role: 'customer'; customerId: string }
  | { role: 'operator'; name: string }
  | { role: 'listener'; name: string }
  | { role: 'service'; name: string };

export type Role = Caller['role'];

export interface RouteRequest<Params = unknown, Query = unknown, Body = unknown> {
  params: Params;
  query: Query;
  body: Body;
  /** Lower-case names. */
  headers: Record<string, string>;
  caller: Caller;
  /** Epoch milliseconds by which the caller stops waiting. */
  deadline: number;
  /** Set on routes with `idempotent: true`: key, scope and fingerprint of the request. */
  idempotency?: IdempotencyKey;
  /**
   * Set if the request has `If-Match` or `If-None-Match`. A route with `conditional: true` calls it with the version
   * that it decides on, and appends at that version only.
   */
  checkVersion?: VersionCheck;
  /** Set on routes with `raw: true`: the request as it came. */
  raw?: RawRequest;
  /** Becomes the causation id of the events and messages that this request leads to. */
  requestId: string;
  traceparent?: string;
  /** Send it on with `traceparent` when you call another system. */
  tracestate?: string;
}

/** A key is unique within its scope, which is caller and operation. `fingerprint` identifies the request. */
export interface IdempotencyKey {
  scope: string;
  /** Without the quotes that the header may have. */
  key: string;
  /** The header as it came, if it had quotes. Releases up to 0.2.0 store and look for that. */
  alias?: string;
  fingerprint: string;
}

export interface RouteResponse {
  status: number;
  /** Sent as JSON, or unchanged if it is a string or a Buffer (`content-type` then defaults to text/plain). */
  body?: unknown;
  /** Give the version of the state in `etag`, such as `"7"`: the handler adds a digest of the body. */
  headers?: Record<string, string>;
}

/** One operation: its request, its responses, and who may call it. OpenAPI is generated from it. */
export interface Route<
  P extends z.ZodType = z.ZodType,
  Q extends z.ZodType = z.ZodType,
  B extends z.ZodType = z.ZodType,
> {
  method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** As in OpenAPI: `/orders/{orderId}`. */
  path: string;
  operationId: string;
  summary: string;
  tag: string;
  /** `internal` routes are not offered by the gateway. */
  audience: 'public' | 'internal';
  /** Roles that may call it; if empty, everyone may, without a token. Other services always may. */
  roles: Role[];
  /** With empty `roles`: the gateway asks for a token all the same. */
  needsToken?: boolean;
  /** When the gateway has too many requests, it refuses those of a lower priority first. Default 0. */
  priority?: number;
  /** Requires an `Idempotency-Key` header. */
  idempotent?: boolean;
  /** The route calls `checkVersion`. Other writes refuse `If-Match` with entity tags. */
  conditional?: boolean;
  /** The route reads the request's bytes itself, and answers for entity tags and conditions. */
  raw?: boolean;
  params?: P;
  query?: Q;
  body?: B;
  responses: Record<number, ResponseSpec>;
  /** Codes of its own problems; the general ones are added. */
  problems: string[];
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
