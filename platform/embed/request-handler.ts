import type { IncomingMessage, OutgoingHttpHeader, ServerResponse } from 'node:http';
import type { DeclaredCallers } from '@tradewind/chassis/auth/claims.ts';
import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { configErrors } from '@tradewind/chassis/config.ts';
import type { BodyRules } from '@tradewind/chassis/http/body-rules.ts';
import { exchange } from '@tradewind/chassis/http/node/exchange.ts';
import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import { UnfinishedBodies } from '@tradewind/chassis/http/node/unfinished-bodies.ts';
import type { Handler, RawRequest, RawResponse } from '@tradewind/chassis/http/raw.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { authenticate } from '@tradewind/gateway/http/authenticate.ts';
import { withServer } from '@tradewind/gateway/http/openapi.ts';
import { parsePathPrefix, prefixLinks } from '@tradewind/gateway/http/path-prefix.ts';
import { toCaller, type Ask } from './caller.ts';
import { StreamCloser } from './stream-closer.ts';
import type { AppRequest, AppResponse, HandlerOptions } from './types.ts';

interface HandlerContext {
  ask: Ask;
  /** Verifies the tokens that the command line issues, which takes the right to write to the database. */
  commandLine: TokenVerifier;
  logger: Logger;
  declared: DeclaredCallers;
  bodies: BodyRules;
}

/**
 * Creates the handler that passes an application's requests to the gateway. It answers every request, and never rejects.
 * @throws CodedError `config-invalid`
 */
export function createRequestHandler<Request extends AppRequest>(
  { ask, commandLine, logger, declared, bodies }: HandlerContext,
  options: HandlerOptions<Request>,
): (request: Request, response: AppResponse) => Promise<void> {
  const prefix = readOptions(options);
  const unfinished = new UnfinishedBodies(bodies.unfinishedBytes);
  const streams = new StreamCloser(systemClock);
  return (request, response) => {
    const incoming: IncomingMessage = 'raw' in request ? request.raw : request;
    const { body: parsed, baseUrl = '' } = request as { body?: unknown; baseUrl?: string };
    const mountedAt = prefix || (parsePathPrefix(baseUrl) ?? '');
    const isRead = incoming.readableEnded;
    const toOwnPath = (target: string) => (baseUrl === '' ? withoutPrefix(target, prefix) : target);
    const handler: Handler = async (raw) => {
      try {
        const found = toCaller(await options.caller(request), declared);
        // Any other token is the application's business, and leaves the caller anonymous.
        const caller =
          found.role === 'anonymous'
            ? await authenticate(raw.headers['authorization'], commandLine).catch(() => found)
            : found;
        const path = toOwnPath(raw.path);
        const headers = isRead ? withoutEncoding(raw.headers) : raw.headers;
        const answer = await ask(caller, { ...raw, path, headers });
        if (answer.rest) streams.add(answer.rest, incoming);
        return withPrefix(answer, { ...raw, path }, mountedAt);
      } catch (error) {
        logger.error({ err: error }, 'the caller of a request was not found');
        return mapErrorToProblem(error).response;
      }
    };
    const body = isRead ? toBytes(incoming, parsed) : undefined;
    const mounted: BodyRules = {
      limitOf: ({ method, path }) => bodies.limitOf({ method, path: toOwnPath(path) }),
      onRefused: ({ method, path }, problem) => bodies.onRefused?.({ method, path: toOwnPath(path) }, problem),
    };
    return exchange(incoming, takeOver(response), { handler, body, bodies: mounted, unfinished, closing: () => false });
  };
}

function readOptions<Request>(options: HandlerOptions<Request> | undefined): string {
  if (typeof options?.caller !== 'function')
    throw configErrors.error(
      'config-invalid',
      'a handler needs the option caller: a function that tells who sent a request',
    );
  const prefix = parsePathPrefix(options.prefix ?? '');
  if (prefix === undefined) throw configErrors.error('config-invalid', 'prefix must be a path such as /hotel');
  return prefix;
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

/** A parser has inflated the body that it read. */
function withoutEncoding(headers: RawRequest['headers']): RawRequest['headers'] {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => name !== 'content-encoding'));
}

function withoutPrefix(target: string, prefix: string): string {
  return target.startsWith(`${prefix}/`) ? target.slice(prefix.length) : target;
}

function withPrefix(response: RawResponse, { method, path }: RawRequest, prefix: string): RawResponse {
  const headers = prefixLinks(response.headers, prefix);
  if (method !== 'GET' || path !== '/openapi.json' || response.status !== 200) return { ...response, headers };
  const body = withServer(response.body.toString(), prefix);
  return { ...response, body, headers: { ...headers, 'content-length': String(Buffer.byteLength(body)) } };
}
