import { Agent, buildConnector } from 'undici';
import type { Clock } from '../../clock.ts';
import { SharedTimer, type Alarm } from '../../shared-timer.ts';
import { createEndOfTurn } from '../../system/end-of-turn.ts';
import { httpErrors, type HttpClient, type HttpRequest, type HttpResponse } from '../client.ts';
import { HttpExchange } from './exchange.ts';

export interface UndiciOptions {
  /** Origin of a service, such as `http://orders:8080`; undefined for an unknown service. Default: the name is the origin. */
  resolve?(service: string): string | undefined;
  clock: Clock;
  /** Maximum number of connections to one origin; further requests wait for a free one. Default 64. */
  connections?: number;
  /** The timeout for opening a connection. Default 1 s. */
  connectTimeoutMs?: number;
  /** Set for servers that are not ours. They get HTTP/1.1 only, and no connection that has been idle for long. */
  isForeign?: boolean | undefined;
  /** Called when a server has closed or reset a connection that this client would have kept, even an idle one. */
  onHangUp?: (origin: string) => void;
}

/**
 * The idle timeout of pooled connections. It is over a second shorter than a server's drain time, since undici's timers
 * are that coarse, so a server never closes an idle connection just as we send on it.
 */
const IDLE_TIMEOUT_MS = 2_000;
/** Other servers close an idle connection after a second or two, and announce that in no header. */
const FOREIGN_IDLE_TIMEOUT_MS = 500;

/** A streamed response fails when its server sends nothing for this long. Event streams send comments to stay alive. */
const SILENCE_MS = 60_000;

/** Error codes of a socket whose server has gone. undici gives other codes to the closes that it expects or causes. */
const HANG_UPS = new Set(['UND_ERR_SOCKET', 'ECONNRESET', 'EPIPE']);

/**
 * Creates an HTTP client with a connection pool for each origin. It sends each request once. `close` waits for requests
 * in flight.
 */
export function createUndiciHttpClient({
  resolve = (service) => service,
  clock,
  connections = 64,
  connectTimeoutMs = 1_000,
  isForeign,
  onHangUp,
}: UndiciOptions): HttpClient & { close(): Promise<void> } {
  const idleMs = isForeign ? FOREIGN_IDLE_TIMEOUT_MS : IDLE_TIMEOUT_MS;
  const connecting = { timeout: connectTimeoutMs, ...(isForeign && { allowH2: false }) };
  const agent = new Agent({
    connections,
    pipelining: 1,
    keepAliveTimeout: idleMs,
    keepAliveMaxTimeout: idleMs,
    connect: onHangUp ? createWatchingConnector(connecting, onHangUp) : connecting,
    // The request's deadline is the only timeout, except for streamed responses.
    headersTimeout: 0,
    bodyTimeout: 0,
  });
  const timer = new SharedTimer(clock);
  const endOfTurn = createEndOfTurn();
  const dispatch = (request: HttpRequest): Promise<HttpResponse> => {
    const origin = resolve(request.service);
    if (origin === undefined)
      throw httpErrors.error('http-unreachable', `the service ${request.service} has no address`);
    const left = request.deadline - clock.now();
    if (left <= 0) throw httpErrors.error('http-timeout', `the deadline passed before ${request.service} was called`);
    if (request.signal?.aborted) throw httpErrors.error('http-aborted');
    const alarm: Alarm = { dueAt: clock.elapsed() + left, ring: () => exchange.expire(), place: -1 };
    const exchange = new HttpExchange(request, () => timer.cancel(alarm), endOfTurn);
    timer.set(alarm);
    agent.dispatch(toDispatchOptions(request, origin), exchange);
    return exchange.answer;
  };
  return {
    close: () => agent.close(),
    send(request) {
      try {
        return dispatch(request);
      } catch (error) {
        return Promise.reject(error as Error);
      }
    },
  };
}

/**
 * Creates a connector that reports a hang-up as soon as the socket fails. undici's own `disconnect` event comes too
 * late: after the requests of that event loop turn have been sent.
 */
function createWatchingConnector(
  connecting: buildConnector.BuildOptions,
  onHangUp: (origin: string) => void,
): buildConnector.connector {
  const connect = buildConnector(connecting);
  return (options, connected) =>
    connect(options, (...result) => {
      result[1]?.once('error', ({ code = '' }: NodeJS.ErrnoException) => {
        if (HANG_UPS.has(code)) onHangUp(`${options.protocol}//${options.host}`);
      });
      connected(...result);
    });
}

function toDispatchOptions(
  { method, path, headers, body, deadline, acceptsRest, opensWebSocket }: HttpRequest,
  origin: string,
): Agent.DispatchOptions {
  const list = ['x-deadline', String(deadline)];
  for (const name in headers) {
    const value = headers[name];
    if (value !== undefined && name !== 'x-deadline') list.push(name, value);
  }
  // A connection has one request at a time, so undici need not look for the next one when the headers have come.
  return {
    origin,
    path,
    method,
    headers: list,
    body: body ?? null,
    upgrade: opensWebSocket ? 'websocket' : null,
    blocking: false,
    bodyTimeout: acceptsRest ? SILENCE_MS : 0,
  };
}
