import { endWith, UnrecordedSpan, type Span, type SpanEnd, type SpanStart, type Tracer } from '../tracer.ts';
import type { HttpClient, HttpRequest } from './client.ts';
import type { RawRequest } from './raw.ts';
import { splitTarget } from './router.ts';
import type { TraceContext } from './trace-context.ts';

/** The HTTP methods that appear in span names. Clients can invent others, which get a common name. */
const METHODS = new Set(['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'TRACE', 'CONNECT']);

/** The attribute by which the `instance` of a problem finds its trace. */
export const REQUEST_ID = 'tradewind.request.id';

interface Arrival extends Partial<TraceContext> {
  /** The template of the request's path, if the service has such a route. */
  route: string | undefined;
}

/** What is known of a request that has failed. */
interface RequestFailure extends TraceContext, Pick<SpanEnd, 'error' | 'caller'> {
  /** When the request came, in epoch milliseconds. */
  startedAt: number;
}

export interface ServerSpan extends Pick<Span, 'traceparent'> {
  end(status: number, failure?: RequestFailure): void;
}

/** Starts the span of a request that came in. A request that fails has a span in the console even if it was not sampled. */
export function startServerSpan(tracer: Tracer, raw: RawRequest, arrival: Arrival): ServerSpan {
  const { traceparent: parent } = arrival;
  const span = tracer.mayRecord(parent) ? tracer.start(...describeArrival(raw, arrival)) : new UnrecordedSpan(parent);
  return {
    traceparent: span.traceparent,
    end(status, failure) {
      const attributes = { 'http.response.status_code': status, [REQUEST_ID]: failure?.requestId };
      const end = { attributes, error: failure?.error ?? failed(status, 500), caller: failure?.caller };
      if (!failure || !tracer.keepFailed || !(span instanceof UnrecordedSpan)) return span.end(end);
      const { traceparent, startedAt } = failure;
      const [name, start] = describeArrival(raw, { ...arrival, traceparent });
      tracer.keepFailed(name, { ...start, ...end, attributes: { ...start.attributes, ...attributes }, startedAt });
    },
  };
}

function describeArrival(
  { method, path }: RawRequest,
  { route, traceparent: parent, tracestate }: Arrival,
): [name: string, start: SpanStart] {
  const known = METHODS.has(method);
  const name = known ? method : 'HTTP';
  const attributes = {
    'http.request.method': known ? method : '_OTHER',
    'http.route': route,
    'url.scheme': 'http',
    'url.path': splitTarget(path).path, // Only the path is recorded, since a query may hold private data.
  };
  return [route === undefined ? name : `${name} ${route}`, { kind: 'server', parent, tracestate, attributes }];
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
