import { RequestFailed } from '@tradewind/chassis/http/request-failed.ts';
import { MAX_WAIT_SECONDS } from '@tradewind/core/http/prefer-wait.ts';
import type { Outcome, OwnAnswer, Written } from './routes.ts';
import {
  Attempt,
  mayBeRenewed,
  mayPass,
  NO_TOKEN,
  pauseAfter,
  RETRY_FOR_MS,
  sleep,
  type ApiRequest,
  type Connection,
} from './transport.ts';

/** An attempt is given up after this time, which is above the gateway's default deadline. */
const ANSWER_WITHIN_MS = 15_000;
const MIN_WAIT_PAUSE_MS = 500;

/**
 * Sends a request until it is answered, or has failed for `retryForMs`.
 * @param waitSeconds how long the server may hold the answer back.
 * @throws RequestFailed, or what the function for the token throws if nothing has been sent
 */
export async function call(
  connection: Connection,
  request: ApiRequest,
  waitSeconds = 0,
  read = readJson,
): Promise<unknown> {
  const { onRetry } = connection.options;
  const headers = withWait(request.headers, waitSeconds);
  let until: number | undefined;
  let wasSent = false;
  for (let failures = 0; ; failures += 1) {
    const attempt = new Attempt(connection, { ...request, headers }, ANSWER_WITHIN_MS + 1_000 * waitSeconds);
    try {
      return await read(attempt);
    } catch (error) {
      const pauseMs = pauseAfter(failures, attempt.retryAfterMs);
      until ??= endOfRetries(connection);
      wasSent ||= attempt.sentAs !== undefined;
      if (!mayRetry(error, connection)) throw error;
      if (Date.now() + pauseMs > until) throw toLastError(error, wasSent);
      onRetry?.(error);
      await sleep(pauseMs, request.signal);
    } finally {
      attempt.end();
    }
  }
}

function endOfRetries({ options: { retryForMs = RETRY_FOR_MS } }: Connection): number {
  return Date.now() + retryForMs;
}

async function readJson(attempt: Attempt): Promise<unknown> {
  return attempt.within((await attempt.send('application/json')).json());
}

/** Reads the answer of a route with a shape of its own. */
export async function readWhole(attempt: Attempt): Promise<OwnAnswer> {
  const response = await attempt.send();
  const { status, headers } = response;
  const isJson = /\bjson\b/.test(headers.get('content-type') ?? '');
  const parse = (text: string): unknown => (text === '' ? undefined : isJson ? JSON.parse(text) : text);
  return { status, headers, body: await attempt.within(response.text().then(parse)) };
}

/** Sends a write, and repeats it under its key until its saga has an outcome or the time is up. */
export async function write(connection: Connection, request: ApiRequest, waitSeconds = 0): Promise<Written & Outcome> {
  const until = Date.now() + 1_000 * waitSeconds;
  const secondsLeft = () => Math.min(Math.ceil((until - Date.now()) / 1_000), MAX_WAIT_SECONDS);
  let written = (await call(connection, request, secondsLeft())) as Written & Outcome;
  const once = { ...connection, options: { ...connection.options, retryForMs: 0 } };
  while (!written.outcome && until - Date.now() > MIN_WAIT_PAUSE_MS) {
    // A gateway that is stopping or full answers at once.
    await sleep(MIN_WAIT_PAUSE_MS, request.signal);
    try {
      written = (await call(once, request, secondsLeft())) as Written & Outcome;
    } catch (error) {
      // The saga has started, so a failure now must not look like a failed start.
      request.signal?.throwIfAborted();
      if (error instanceof RequestFailed && !mayRetry(error, connection)) break;
    }
  }
  return written;
}

function withWait(headers: ApiRequest['headers'], seconds: number): ApiRequest['headers'] {
  return seconds > 0 ? { ...headers, prefer: `wait=${seconds}` } : headers;
}

function mayRetry(error: unknown, { session }: Connection): error is RequestFailed {
  return mayPass(error) || mayBeRenewed(error, session);
}

/** A write that was sent may have happened, so its caller needs the error that has its key. */
function toLastError(error: RequestFailed, wasSent: boolean): unknown {
  return error.code === NO_TOKEN && !wasSent ? error.cause : error;
}
