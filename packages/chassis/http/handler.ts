import type { Readable } from 'node:stream';
import type { Service, ServiceRuntime } from '../service.ts';
import { createBaseHandler } from './base-handler.ts';
import { decodeCaller, formatCaller } from './caller.ts';
import { invoke, type Invoked } from './invoke.ts';
import { generateOpenApi } from './openapi.ts';
import { applyPreconditions } from './preconditions.ts';
import type { Handler, RawRequest, RawResponse } from './raw.ts';
import { answerUnrouted, createRouter, splitTarget } from './router.ts';
import { COOKIE_BREAK, defineRoute, type RouteResponse, type Route } from './route.ts';

type ServedService = Pick<Service, 'name' | 'routes' | 'problems' | 'correlatedBy' | 'keysKept'>;

export interface HandlerSettings {
  /** Deadline of requests without `x-deadline`, in ms from their arrival. */
  defaultTimeoutMs: number;
}

/**
 * Creates the whole HTTP pipeline of a service, without sockets: routing, roles, schemas, idempotency keys,
 * preconditions, deadlines, trace context, problems, metrics and access log. Express and the simulation call the same
 * handler. It never rejects, and serves the service's OpenAPI document at `/openapi.json`.
 */
export function createServiceHandler(
  service: ServedService,
  runtime: ServiceRuntime,
  { defaultTimeoutMs }: HandlerSettings = { defaultTimeoutMs: 10_000 },
): Handler {
  const { correlatedBy } = service;
  const find = createRouter([...service.routes, openApiRoute(service)]);
  return createBaseHandler(service, runtime, (raw) => {
    const { path, query } = splitTarget(raw.path);
    const match = find(raw.method, path);
    if (match.type !== 'found') return { respond: () => answerUnrouted(match, raw.method) };
    const { entry, params } = match;
    const routed = {
      operation: entry,
      correlationId: correlatedBy === undefined ? undefined : params[correlatedBy],
      caller: () => nameCaller(raw),
    };
    const render = (response: Invoked): RawResponse => {
      if (response.rest) return renderStreamed(raw.method, response, response.rest);
      const rendered = entry.raw ? renderResponse(response) : applyPreconditions(raw, renderResponse(response));
      const { again } = response;
      if (again) rendered.again = { ...routed, respond: (_, now) => again(now + defaultTimeoutMs).then(render) };
      return rendered;
    };
    return {
      ...routed,
      respond: (trace, now) => invoke(raw, { route: entry, params, query, trace, now, defaultTimeoutMs }).then(render),
    };
  });
}

function nameCaller({ headers }: RawRequest): string | undefined {
  try {
    return formatCaller(decodeCaller(headers['x-caller'], headers['x-caller-actor']));
  } catch {
    return undefined;
  }
}

function renderStreamed(method: string, response: RouteResponse, rest: Readable): RawResponse {
  if (method !== 'HEAD') return { ...renderResponse(response), rest };
  rest.destroy();
  return { ...renderResponse(response), body: '' };
}

function renderResponse(response: RouteResponse): RawResponse {
  const cookies = response.headers?.['set-cookie'];
  if (cookies === undefined) return renderContent(response);
  const { 'set-cookie': _, ...headers } = { ...response.headers };
  return { ...renderContent({ ...response, headers }), cookies: cookies.split(COOKIE_BREAK) };
}

function renderContent({ status, body, headers = {} }: RouteResponse): RawResponse {
  if (body === undefined) return { status, headers, body: '' };
  return typeof body === 'string' || Buffer.isBuffer(body)
    ? { status, headers: { 'content-type': 'text/plain; charset=utf-8', ...headers }, body }
    : { status, headers: { 'content-type': 'application/json', ...headers }, body: JSON.stringify(body) };
}

function openApiRoute(service: ServedService): Route {
  let document: object | undefined;
  return defineRoute({
    method: 'GET',
    path: '/openapi.json',
    operationId: 'describeService',
    summary: 'This document.',
    tag: 'service',
    audience: 'internal',
    roles: [],
    problems: [],
    responses: { 200: { description: 'OpenAPI 3.1.' } },
    handle: () =>
      Promise.resolve({
        status: 200,
        body: (document ??= generateOpenApi(service, { title: service.name, version: '1.0.0' })),
      }),
  });
}
