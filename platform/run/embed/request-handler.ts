import type { IncomingMessage, OutgoingHttpHeader, ServerResponse } from 'node:http';
import type { BodyRules } from '@tradewind/chassis/http/body-rules.ts';
import { exchange } from '@tradewind/chassis/http/node/exchange.ts';
import { UnfinishedBodies } from '@tradewind/chassis/http/node/unfinished-bodies.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Handler, RawRequest } from '@tradewind/chassis/http/raw.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { parsePathPrefix } from '@tradewind/gateway/http/path-prefix.ts';
import { answerRequest, readPrefix, withoutPrefix, type HandlerContext } from './answer-request.ts';
import { StreamCloser } from './stream-closer.ts';
import type { AppRequest, AppResponse, HandlerOptions } from './types.ts';

const ROUNDED =
  "The application's JSON parser may have rounded an integer beyond 2^53. Send it as a text, or mount the handler before that parser.";

/**
 * Creates the handler that passes an application's requests to the gateway. It answers every request, and never rejects.
 * @throws CodedError `config-invalid`
 */
export function createRequestHandler<Request extends AppRequest>(
  context: HandlerContext,
  options: HandlerOptions<Request>,
): (request: Request, response: AppResponse) => Promise<void> {
  const [{ bodies }, prefix] = [context, readPrefix(context, options)];
  const unfinished = new UnfinishedBodies(bodies.unfinishedBytes);
  const streams = new StreamCloser(systemClock);
  return (request, response) => {
    const incoming: IncomingMessage = 'raw' in request ? request.raw : request;
    const { body: parsed, baseUrl = '' } = request as { body?: unknown; baseUrl?: string };
    const mountedAt = prefix || (parsePathPrefix(baseUrl) ?? '');
    const isRead = incoming.readableEnded;
    const toOwnPath = (target: string) => (baseUrl === '' ? withoutPrefix(target, prefix) : target);
    const handler: Handler = async (raw) => {
      if (isRead && hasLostDigits(parsed)) throw new Problem('request-invalid', ROUNDED);
      const own = { ...raw, path: toOwnPath(raw.path), headers: isRead ? withoutEncoding(raw.headers) : raw.headers };
      const answer = await answerRequest(context, own, { findCaller: () => options.caller(request), mountedAt });
      if (answer.rest) streams.add(answer.rest, incoming);
      return answer;
    };
    const body = isRead ? toBytes(incoming, parsed) : undefined;
    const mounted: BodyRules = {
      limitOf: ({ method, path }) => bodies.limitOf({ method, path: toOwnPath(path) }),
      onRefused: ({ method, path }, problem) => bodies.onRefused?.({ method, path: toOwnPath(path) }, problem),
    };
    return exchange(incoming, takeOver(response), { handler, body, bodies: mounted, unfinished, closing: () => false });
  };
}

/** Returns Node's own response. Fastify is told not to answer, and the headers that its hooks have set are kept. */
function takeOver(response: AppResponse): ServerResponse {
  if (!('hijack' in response)) return response;
  response.hijack();
  for (const [name, value] of Object.entries(response.getHeaders()))
    if (value !== undefined) response.raw.setHeader(name, value as OutgoingHttpHeader);
  return response.raw;
}

/** Restores a body that a parser of the application has read. Its content type stays, so a form is still refused. */
function toBytes({ headers }: IncomingMessage, parsed: unknown): Buffer {
  const wasSent = headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
  if (!wasSent || parsed === undefined) return Buffer.alloc(0);
  if (Buffer.isBuffer(parsed)) return parsed;
  return Buffer.from(typeof parsed === 'string' ? parsed : JSON.stringify(parsed));
}

/** Whether a parsed body has a number of the size of 64-bit ids, whose last digits nobody can know any more. */
function hasLostDigits(value: unknown): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER && Math.abs(value) <= 2 ** 64;
  return (
    typeof value === 'object' && value !== null && !Buffer.isBuffer(value) && Object.values(value).some(hasLostDigits)
  );
}

/** A parser has inflated the body that it read. */
function withoutEncoding(headers: RawRequest['headers']): RawRequest['headers'] {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => name !== 'content-encoding'));
}
