import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { ProblemDetails } from '@tradewind/chassis/http/problem.ts';
import { withQuery } from '@tradewind/chassis/http/query-string.ts';
import { RequestFailed } from '@tradewind/chassis/http/request-failed.ts';
import type { Method } from '@tradewind/core/routes/own-route-types.ts';
import type { Credentials, Session, Who } from './session.ts';
import type { Fields } from './target.ts';

export interface ClientOptions {
  /** The address of the API, such as `https://shop.example/api`. In a browser it may be a path. */
  url: string;
  /** A bearer token, or a function that gives the current one. The function is called often, so it should cache. */
  token?: string | (() => string | undefined | Promise<string | undefined>) | undefined;
  /** The tenant, for a caller whose token names none, or who has no token. */
  tenant?: string | undefined;
  /** How long a call is tried again while its failure may pass. Default 30 s. A watch is tried for ever. */
  retryForMs?: number | undefined;
  /** Called before each pause between attempts, for a notice such as "reconnecting". */
  onRetry?: ((error: RequestFailed) => void) | undefined;
  /** Replaces the global `fetch`, to add headers or to send cookies. */
  fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined;
}

/** The options of a client, and its session. */
export interface Connection {
  options: ClientOptions;
  session: Session;
}

export interface ApiRequest {
  method: Method;
  path: string;
  /** Returns the query of an attempt, once it is known whose token that has. It may refuse the attempt by throwing. */
  query(who: Who): Fields;
  headers: Record<string, string>;
  body?: string;
  signal: AbortSignal | undefined;
}

export const NO_TOKEN = 'no-token';
export const RETRY_FOR_MS = 30_000;
/** Naming the type of problems gets them as they are, whatever shape a system gives its errors. */
const ANY_ANSWER = 'application/json, application/problem+json, */*;q=0.5';
const PAUSE = { firstMs: 200, maxMs: 5_000 };

/** One try of a request. It fails when its server is silent for too long, or when the caller's signal aborts. */
export class Attempt {
  /** The wait that the server has asked for with its failure. */
  retryAfterMs = 0;
  /** Whose token the request has, once it has been sent. */
  sentAs: Who | undefined;
  readonly #options: ClientOptions;
  readonly #session: Session;
  readonly #request: ApiRequest;
  readonly #silenceMs: number;
  readonly #ending = new AbortController();

  constructor({ options, session }: Connection, request: ApiRequest, silenceMs: number) {
    this.#options = options;
    this.#session = session;
    this.#request = request;
    this.#silenceMs = silenceMs;
    request.signal?.addEventListener('abort', this.end);
  }

  /**
   * Sends the request.
   * @param type the media type that a successful answer must have. Without it, the route has a shape of its own.
   * @throws RequestFailed, or the reason of the caller's signal
   */
  async send(type?: string): Promise<Response> {
    const { url, tenant, fetch: send = fetch } = this.#options;
    const { method, path, query, headers, body = null, signal } = this.#request;
    signal?.throwIfAborted();
    const { token, ...who } = await this.#readCredentials();
    signal?.throwIfAborted();
    // A header that cannot be sent is the caller's mistake, and throws here, where it is not tried again.
    const all = new Headers({
      ...headers,
      accept: type ?? ANY_ANSWER,
      ...(token && { authorization: `Bearer ${token}` }),
    });
    const target = url.replace(/\/+$/, '') + withQuery(path, Object.entries({ tenant, ...query(who) }));
    this.sentAs = who;
    const response = await this.within(send(target, { method, headers: all, body, signal: this.#ending.signal }));
    if (isAnswer(response, type)) return response;
    this.retryAfterMs = readRetryAfter(response.headers.get('retry-after'), Date.now());
    throw this.#failed(toProblem(response.status, await this.within(response.text())));
  }

  /** Waits for something from the server. @throws RequestFailed `no-answer`, or the reason of the caller's signal */
  async within<Result>(coming: Promise<Result>): Promise<Result> {
    const timer = setTimeout(this.end, this.#silenceMs);
    try {
      return await coming;
    } catch (cause) {
      this.#request.signal?.throwIfAborted();
      const title = `${this.#options.url} cannot be reached, or its answer broke off or was late.`;
      throw this.#failed({ type: 'about:blank', title, status: 503, code: 'no-answer' }, { cause });
    } finally {
      clearTimeout(timer);
    }
  }

  /** Releases the connection, if the answer has not been read to its end. */
  readonly end = (): void => {
    this.#request.signal?.removeEventListener('abort', this.end);
    this.#ending.abort();
  };

  /** @throws RequestFailed `no-token` if the function for the token throws, or does not return in time */
  async #readCredentials(): Promise<Credentials> {
    const { signal } = this.#ending;
    const late = new Promise<never>((_, reject) =>
      signal.addEventListener('abort', () => reject(new Error('The function for the token has not returned in time.'))),
    );
    const timer = setTimeout(this.end, this.#silenceMs);
    try {
      return await Promise.race([this.#session.read(), late]);
    } catch (cause) {
      this.#request.signal?.throwIfAborted();
      throw this.#failed(
        { type: 'about:blank', title: 'There is no token at the moment.', status: 503, code: NO_TOKEN },
        { cause },
      );
    } finally {
      clearTimeout(timer);
    }
  }

  #failed(problem: ProblemDetails, options?: ErrorOptions): RequestFailed {
    return new RequestFailed(problem, { ...options, key: this.#request.headers['idempotency-key'] });
  }
}

/** A route with a shape of its own may answer with a status up to 499. A proxy's error page is no JSON. */
function isAnswer({ ok, status, headers }: Response, type: string | undefined): boolean {
  const has = (wanted: string) => headers.get('content-type')?.startsWith(wanted) === true;
  if (type !== undefined) return ok && has(type);
  return status < 400 || (status < 500 && status !== 429 && has('application/json'));
}

/** Reads a problem. An answer that is none, such as the error page of a proxy, gets the code `answer-unexpected`. */
function toProblem(status: number, text: string): ProblemDetails {
  try {
    const problem = JSON.parse(text) as ProblemDetails;
    if (typeof problem.code === 'string') return { ...problem, status };
  } catch {
    // The answer is no JSON object.
  }
  return {
    type: 'about:blank',
    title: `The answer ${status} is not one of the API.`,
    status,
    code: 'answer-unexpected',
  };
}

function readRetryAfter(header: string | null, now: number): number {
  if (header === null) return 0;
  return (/^\d+$/.test(header) ? 1_000 * Number(header) : Date.parse(header) - now) || 0;
}

/** Returns the pause after a number of failures in a row. It doubles, and jitter keeps clients from returning together. */
export function pauseAfter(failures: number, retryAfterMs = 0): number {
  const longestMs = backoffMs(failures, PAUSE.firstMs, PAUSE.maxMs);
  return Math.max(retryAfterMs, longestMs / 2) + (Math.random() * longestMs) / 2;
}

/** @throws the reason of the signal, as soon as that aborts */
export function sleep(ms: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const abort = () => {
      clearTimeout(timer);
      reject(signal?.reason as Error);
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener('abort', abort);
      resolve();
    }, ms);
    signal?.addEventListener('abort', abort);
  });
}

export function mayPass(error: unknown): error is RequestFailed {
  return error instanceof RequestFailed && error.canRetry;
}

/** Whether a request was refused for a token that has expired, and that its function may soon renew. */
export function mayBeRenewed(error: unknown, session: Session): error is RequestFailed {
  return (
    session.mayChange &&
    error instanceof RequestFailed &&
    error.code === 'token-invalid' &&
    /expired/i.test(error.message)
  );
}
