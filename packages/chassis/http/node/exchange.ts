import type { IncomingMessage, ServerResponse } from 'node:http';
import { LightSignal } from '../../light-signal.ts';
import { bodyTooLarge, type BodyRules, type RequestLine } from '../body-rules.ts';
import { mapErrorToProblem } from '../map-error.ts';
import { Problem } from '../problem.ts';
import type { Handler, RawRequest, RawResponse } from '../raw.ts';
import { hasBody, NO_BODY, readBody } from './body.ts';
import { sendResponse } from './send.ts';
import type { UnfinishedBodies } from './unfinished-bodies.ts';

export interface ExchangeOptions {
  handler: Handler;
  bodies: BodyRules;
  unfinished: UnfinishedBodies;
  /** The body, if the request's stream has been read already. The handler must then check its size. */
  body?: Buffer | undefined;
  /** Whether connections are closed after their next response. */
  closing(): boolean;
  /** Whether the handler gets a LightSignal in the place of a signal of Node's. */
  lightSignals?: boolean | undefined;
  /** If given, each request waits for this before its handler is called, to batch the work: see `createEndOfTurn`. */
  endOfTurn?: () => Promise<void>;
}

/** Reads one request, and sends the handler's answer to it. */
export async function exchange(
  request: IncomingMessage,
  response: ServerResponse,
  { handler, body: given, bodies, unfinished, closing, lightSignals, endOfTurn }: ExchangeOptions,
): Promise<void> {
  try {
    const line = lineOf(request);
    const read = given ?? (hasBody(request) ? readBody(request, bodies.limitOf(line), unfinished) : NO_BODY);
    const body = read instanceof Promise ? await read : read;
    if (body === 'gone') return;
    if (typeof body === 'string') return sendResponse(response, refuseBody(bodies, line, body), true);
    const raw = toRawRequest(request, body, signalOfLeaving(response, lightSignals));
    await endOfTurn?.();
    const answer = await handler(raw);
    sendResponse(response, answer, closing() || answer.status === 413);
  } catch (error) {
    sendError(request, response, error);
  }
}

/**
 * Responds to an error in middleware or a mounted page, or to a path that Express cannot decode. Handlers never reject.
 */
export function sendError({ headers }: IncomingMessage, response: ServerResponse, error: unknown): void {
  if (response.headersSent) return void response.destroy();
  const blamed = typeof error === 'object' && error !== null && 'status' in error && Number(error.status) < 500;
  const problem = blamed ? new Problem('route-unknown', 'No such resource.') : error;
  sendResponse(response, mapErrorToProblem(problem, {}, headers['x-request-id']?.toString()).response, true);
}

function lineOf({ method = 'GET', url = '/' }: IncomingMessage): RequestLine {
  return { method, path: url };
}

function signalOfLeaving(response: ServerResponse, isLight = false): AbortSignal {
  const left = isLight ? new LightSignal() : new AbortController();
  response.on('close', () => {
    if (!response.writableFinished) left.abort();
  });
  return left.signal;
}

function toRawRequest(
  { method = 'GET', url = '/', headers, socket, upgrade }: IncomingMessage & { upgrade?: boolean },
  body: Buffer,
  signal: AbortSignal,
): RawRequest {
  const raw: RawRequest = { method, path: url, headers: toPlainHeaders(headers), body, signal };
  if (upgrade) raw.opensWebSocket = true;
  const remote = socket.remoteAddress;
  // A socket for both families reports a client of IPv4 as `::ffff:10.0.0.1`.
  if (remote !== undefined) raw.remote = remote.startsWith('::') ? remote.replace(/^::ffff:(?=\d+\.)/, '') : remote;
  return raw;
}

/** Answers a request whose body was not read to its end. */
export function refuseBody(bodies: BodyRules, line: RequestLine, why: 'too-large' | 'dropped'): RawResponse {
  const problem =
    why === 'too-large'
      ? bodyTooLarge(bodies.limitOf(line))
      : new Problem(
          'overloaded',
          'Too many request bodies are unfinished. This request was the oldest unfinished one from your address.',
        );
  bodies.onRefused?.(line, problem);
  return mapErrorToProblem(problem).response;
}

/** Treats a request's headers as plain strings. Only `set-cookie` is a list, and requests do not have it. */
function toPlainHeaders(headers: IncomingMessage['headers']): Record<string, string> {
  const plain: Record<string, string> = {};
  for (const name in headers) {
    const value = headers[name];
    if (typeof value === 'string') plain[name] = value;
  }
  return plain;
}
