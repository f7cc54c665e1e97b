import { CodedError } from '@tradewind/messages/errors.ts';
import type { z } from 'zod';
import { toNativeSignal } from '../light-signal.ts';
import { DEFAULT_BODY_LIMIT } from './body-rules.ts';
import { authorize, decodeCaller } from './caller.ts';
import { hasKey, readIdempotencyKey } from './idempotency.ts';
import { checkLargeBody, validate } from './validation.ts';
import { checkStorable, parseJson } from './json.ts';
import { readVersionCheck } from './preconditions.ts';
import { Problem } from './problem.ts';
import { parseQuery } from './query.ts';
import type { RawRequest } from './raw.ts';
import type { RouteRequest, RouteResponse, Route } from './route.ts';
import type { TraceContext } from './trace-context.ts';

const JSON_ALONE = /^application\/json$/;
/** Also matches types such as `application/merge-patch+json`. */
const ANY_JSON = /^application\/([\w.-]+\+)?json$/;

/** The context of a request once its route has been found. */
export interface Invocation {
  route: Route;
  /** Decoded path parameters. */
  params: Record<string, string>;
  /** The query string, without the question mark. */
  query: string;
  trace: TraceContext;
  /** When the request arrived, in epoch milliseconds. */
  now: number;
  /** The timeout for requests without `x-deadline`, in milliseconds. */
  defaultTimeoutMs: number;
}

/** The response of a route. */
export interface Invoked extends RouteResponse {
  /** Calls the route again with the same request. Only a 202 to a request with a key and with `Prefer` has it. */
  again?: (deadline: number) => Promise<RouteResponse>;
}

/**
 * Checks caller, role, deadline, body and schemas, and calls the route.
 * @throws Problem, or what `handle` throws
 */
export async function invoke(
  raw: RawRequest,
  { route, params, query, trace, now, defaultTimeoutMs }: Invocation,
): Promise<Invoked> {
  const caller = decodeCaller(raw.headers['x-caller'], raw.headers['x-caller-actor']);
  authorize(caller, route);
  const deadline = readDeadline(raw.headers['x-deadline']) ?? now + defaultTimeoutMs;
  if (deadline <= now)
    throw new Problem('deadline-exceeded', 'The deadline had passed when the request arrived; nothing was done.');
  checkStorable(params, 'path');
  const json = route.body && readBody(raw, route, route.body);
  const idempotency = hasKey(route, raw.headers) ? { idempotency: readIdempotencyKey(route, caller, raw, json) } : {};
  return call(route, {
    params: route.params ? validate(route.params, params, 'path') : params,
    query: route.query
      ? validate(route.query, parseQuery(query, (route.query as Partial<z.ZodObject>).shape), 'query')
      : {},
    ...validateBody(route, json, 'idempotency' in idempotency),
    headers: raw.headers,
    caller,
    deadline,
    ...trace,
    ...(route.raw ? { raw: withNativeSignal(raw) } : readVersionCheck(route, raw.headers)),
    ...idempotency,
  });
}

function validateBody(
  { body, takesUnfit }: Route,
  json: unknown,
  isKeyed: boolean,
): Pick<RouteRequest, 'body' | 'unfit'> {
  try {
    return { body: body && validate(body, json, 'body') };
  } catch (error) {
    if (takesUnfit && isKeyed && error instanceof Problem) return { body: undefined, unfit: error };
    throw error;
  }
}

function call(route: Route, request: RouteRequest): Promise<Invoked> {
  const handled = route.bodyLimit === undefined ? route.handle(request) : route.handle(request).catch(blameBody);
  if (!route.idempotent || request.headers['prefer'] === undefined) return handled;
  return handled.then((accepted) =>
    accepted.status === 202
      ? { ...accepted, again: (deadline: number) => route.handle({ ...request, deadline, accepted }) }
      : accepted,
  );
}

/** A route with a limit of its own may take a body that is too large for one message of the store. */
function blameBody(error: unknown): never {
  const maxBytes = error instanceof CodedError ? error.details?.['maxBytes'] : undefined;
  if (typeof maxBytes !== 'number') throw error;
  throw new Problem(
    'body-too-large',
    `The body leads to a message of more than ${maxBytes} bytes, which cannot be stored.`,
  );
}

/** Gives the request a native AbortSignal, since a route may pass the signal on to any library. */
function withNativeSignal(raw: RawRequest): RawRequest {
  return raw.signal ? { ...raw, signal: toNativeSignal(raw.signal) } : raw;
}

/** Parses `x-deadline` into epoch milliseconds; undefined if the header is missing or malformed. */
export function readDeadline(header: string | undefined): number | undefined {
  return header !== undefined && /^\d{1,15}$/.test(header) ? Number(header) : undefined;
}

function readBody(raw: RawRequest, route: Route, schema: z.ZodType): unknown {
  const json = parseBody(raw, route);
  if (raw.body.length > DEFAULT_BODY_LIMIT) checkLargeBody(schema, json);
  return json;
}

/** Parses the JSON body; undefined if there is none. The schema decides whether one is required. */
function parseBody({ headers, body }: RawRequest, { ownShape }: Route): unknown {
  if (body.length === 0) return undefined;
  if ((headers['content-encoding'] ?? 'identity').toLowerCase() !== 'identity')
    throw unsupported({ 'accept-encoding': 'identity' });
  const [type = '', ...parameters] = (headers['content-type'] ?? '').toLowerCase().split(';');
  const charset = parameters.map((part) => /^\s*charset="?([^"]*)"?\s*$/.exec(part)?.[1]).find(Boolean) ?? 'utf-8';
  if (!(ownShape ? ANY_JSON : JSON_ALONE).test(type.trim()) || !['utf-8', 'utf8'].includes(charset))
    throw unsupported({ accept: 'application/json' });
  return parseJson(body);
}

/**
 * Creates the 415 problem.
 * @param accepted header that names what is supported (RFC 9110, 15.5.16).
 */
function unsupported(accepted: Record<string, string>): Problem {
  return new Problem('media-type-unsupported', 'Send application/json in UTF-8, not compressed.', {
    headers: accepted,
  });
}
