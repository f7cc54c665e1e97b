import { endWith, UnrecordedSpan, type Span, type Tracer } from '../tracer.ts';
import type { HttpClient, HttpRequest } from './client.ts';
import type { RawRequest } from './raw.ts';
import { splitTarget } from './router.ts';
import type { TraceContext } from './trace-context.ts';

/** The HTTP methods that appear in span names. Clients can invent others, which get a common name. */
const METHODS = new Set(['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'TRACE', 'CONNECT']);

export interface ServerSpan extends Pick<Span, 'traceparent'> {
  end(status: number): void;
}

/** Starts the span of a request that came in. @param found `route`: template of its path, if the service has such a route */
export function startServerSpan(
  tracer: Tracer,
  { method, path }: RawRequest,
  { route, traceparent: parent, tracestate }: Partial<TraceContext> & { route: string | undefined },
): ServerSpan {
  if (!tracer.mayRecord(parent)) return new UnrecordedSpan(parent);
  const known = METHODS.has(method);
  const name = known ? method : 'HTTP';
  const span = tracer.start(route === undefined ? name : `${name} ${route}`, {
    kind: 'server',
    parent,
    tracestate,
    attributes: {
      'http.request.method': known ? method : '_OTHER',
      'http.route': route,
      'url.scheme': 'http',
      'url.path': splitTarget(path).path, // Only the path is recorded, since a query may hold private data.
    },
  });
  return {
    traceparent: span.traceparent,
    end: (status) => span.end({ attributes: { 'http.response.status_code': status }, error: failed(status, 500) }),
  };
}

/** Records a client span for each request that `http` sends to a single replica, where `service` is an origin. */
export function traceRequests(http: HttpClient, tracer: Tracer): HttpClient {
  return {
    send(request) {
      const parent = request.headers['traceparent'];
      return tracer.mayRecord(parent)
        ? sendUnderSpan(http, request, startClientSpan(tracer, request))
        : http.send(request);
    },
  };
}

function startClientSpan(tracer: Tracer, { service: origin, method, path, headers }: HttpRequest): Span {
  const { hostname, port } = new URL(origin);
  return tracer.start(method, {
    kind: 'client',
    parent: headers['traceparent'],
    tracestate: headers['tracestate'],
    attributes: {
      'http.request.method': method,
      'url.full': origin + splitTarget(path).path,
      'server.address': hostname,
      'server.port': Number(port) || undefined,
    },
  });
}

function sendUnderSpan(http: HttpClient, request: HttpRequest, span: Span): ReturnType<HttpClient['send']> {
  const { traceparent } = span;
  const headers = traceparent === undefined ? request.headers : { ...request.headers, traceparent };
  return endWith(
    span,
    () => http.send({ ...request, headers }),
    ({ status }) => ({ attributes: { 'http.response.status_code': status }, error: failed(status, 400) }),
  );
}

function failed(status: number, from: number): string | undefined {
  return status >= from ? String(status) : undefined;
}
