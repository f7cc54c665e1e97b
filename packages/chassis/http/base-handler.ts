import { unreadableTypeIn } from '@tradewind/messages/codec.ts';
import type { Service, ServiceRuntime } from '../service.ts';
import { noTracer } from '../tracer.ts';
import { traceFields } from '../log-fields.ts';
import { withoutTexts } from '../private-texts.ts';
import { mapErrorToProblem } from './map-error.ts';
import { createRequestMetrics } from './metrics.ts';
import type { Handler, RawRequest, RawResponse, RoutedRequest } from './raw.ts';
import { privateTextsOf } from './private-texts.ts';
import { splitTarget } from './router.ts';
import { startServerSpan } from './spans.ts';
import { newTraceparent, readTraceContext, type TraceContext } from './trace-context.ts';

export type { RoutedRequest };

/**
 * Makes a handler that never rejects: errors become problem details. It adds request id and trace context to each
 * response, records metrics and a span and, at level debug, logs the request.
 * @param onFailed is told of each response with a status from 400 on
 */
export function createBaseHandler(
  { name, problems }: Pick<Service, 'name' | 'problems'>,
  { clock, random, logger, metrics, tracer = noTracer }: ServiceRuntime,
  route: (raw: RawRequest) => RoutedRequest,
  onFailed?: (raw: RawRequest, response: RawResponse) => void,
): Handler {
  const requestCame = createRequestMetrics(metrics, name);

  const problemOf = (
    error: unknown,
    raw: RawRequest,
    about: RequestFields,
    operation: RoutedRequest['operation'],
  ): { answer: RawResponse; bug?: unknown } => {
    const kinds = operation?.ownProblems ? { ...problems, ...operation.ownProblems } : problems;
    const { response, unexpected } = mapErrorToProblem(error, kinds, about.requestId);
    const bug = unexpected ? withoutTexts(error, privateTextsOf(raw)) : undefined;
    if (unexpected) logger.error({ err: bug, ...describeRequest(about) }, 'a request failed unexpectedly');
    else if (unreadableTypeIn(error) !== undefined)
      logger.warn(
        { err: error, ...describeRequest(about) },
        'a request needs a message that only another release reads',
      );
    return { answer: response, bug };
  };

  return async (raw) => {
    const begun = clock.now();
    const observe = requestCame();
    const { operation, correlationId, headers, respond, caller } = raw.again ?? route(raw);
    const given = readTraceContext(raw.headers, random);
    const span = startServerSpan(tracer, raw, {
      route: operation?.path,
      traceparent: given.traceparent,
      tracestate: given.tracestate,
    });
    const trace: TraceContext = { ...given, traceparent: span.traceparent ?? newTraceparent(random) };
    let answer: RawResponse;
    let bug: unknown;
    try {
      answer = await respond(trace, begun);
    } catch (error) {
      ({ answer, bug } = problemOf(error, raw, { ...trace, correlationId }, operation));
    }
    if (answer.status < 400) span.end(answer.status);
    else {
      span.end(answer.status, { ...trace, startedAt: begun, error: bug, caller: caller?.() });
      onFailed?.(raw, answer);
    }
    const { path: template, method } = operation ?? NO_OPERATION;
    const seen = {
      route: template,
      method,
      status: answer.status,
      ms: clock.now() - begun,
      traceparent: span.traceparent,
    };
    observe(seen);
    if (logger.isLevelEnabled('debug'))
      logger.debug(
        { ...seen, path: splitTarget(raw.path).path, ...describeRequest({ ...trace, correlationId }) },
        'request',
      );
    const response = finalizeResponse(answer, toResponseHeaders(answer, headers, trace), raw.method === 'HEAD');
    return withExtras(response, answer);
  };
}

function withExtras(response: RawResponse, { cookies, repeated, again }: RawResponse): RawResponse {
  if (cookies) response.cookies = cookies;
  if (repeated) response.repeated = repeated;
  if (again) response.again = again;
  return response;
}

const NO_OPERATION = { method: 'none', path: 'none' };

type RequestFields = TraceContext & Pick<RoutedRequest, 'correlationId'>;

function describeRequest({ correlationId, ...trace }: RequestFields): object {
  return {
    ...trace,
    ...traceFields(trace.traceparent),
    ...(correlationId !== undefined && { correlation_id: correlationId }),
  };
}

function toResponseHeaders(
  { headers: own, isVerbatim }: RawResponse,
  added: RoutedRequest['headers'],
  { requestId, traceparent }: TraceContext,
): RawResponse['headers'] {
  if (isVerbatim) return { ...added, 'x-request-id': requestId, traceparent, ...own };
  const all: RawResponse['headers'] = { 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' };
  Object.assign(all, own, added);
  all['x-request-id'] = requestId;
  all['traceparent'] = traceparent;
  return all;
}

/**
 * Completes a response before it is sent.
 * @param all the headers of the response, which this function completes.
 */
function finalizeResponse(
  { status, body, rest }: RawResponse,
  all: RawResponse['headers'],
  headersOnly: boolean,
): RawResponse {
  if (status === 204 || status === 304) {
    rest?.destroy(); // This response must not have a body, so any streamed part is discarded.
    if (status === 204) delete all['content-length']; // A 204 must not have a Content-Length (RFC 9110, 8.6).
    return { status, headers: all, body: '' };
  }
  if (rest) return { status, headers: all, body, rest };
  const length = String(Buffer.byteLength(body));
  if (!headersOnly) {
    all['content-length'] = length;
    return { status, headers: all, body };
  }
  // A service behind the gateway answers HEAD without a body, and may not know how long it would be.
  if (length !== '0') all['content-length'] ??= length;
  return { status, headers: all, body: '' };
}
