import { isNativeError } from 'node:util/types';
import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { Agent, request, type Dispatcher } from 'undici';

/** An HTTP response. `tries` is how often the request was sent in all. */
export interface ClientReply {
  status: number;
  headers: Record<string, string>;
  body: unknown;
  tries: number;
}

/** Where the platform is, and whose token to use. `retryWindowMs`: how long to retry during an outage. */
export interface ClientOptions {
  origin: () => string;
  token: () => Promise<string>;
  retryWindowMs: number;
  transport?: Partial<Transport>;
  /** The clock for the pauses between attempts. Default: the system clock. */
  clock?: Pick<Clock, 'elapsed' | 'sleep'>;
}

/** Connection settings. Timeouts are in milliseconds; `keepAlive` says whether connections are reused. */
export interface Transport {
  connectTimeout: number;
  answerTimeout: number;
  keepAlive: boolean;
}

const TRANSPORT: Transport = { connectTimeout: 2_000, answerTimeout: 20_000, keepAlive: true };

export interface ClientRequest {
  method: string;
  path: string;
  body?: unknown;
  /** Whether the body of a successful answer is wanted as a Buffer, whatever its type. */
  asBytes?: boolean;
  /** The request's `Idempotency-Key`. */
  key?: string;
  /** The `Accept` header. Default: JSON. */
  accept?: string;
  /**
   * Called when an attempt ends and it is unknown whether it took effect. A later answer under the same key settles
   * that.
   */
  onUncertain?: () => void;
}

/** Error codes that mean that no connection was made, so nothing was sent. */
const NEVER_SENT = new Set([
  'ECONNREFUSED',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'UND_ERR_CONNECT_TIMEOUT',
]);

/**
 * An HTTP client that retries a request with the same idempotency key while the platform is unreachable, answers 429,
 * 503 or 504, or cuts the connection. It honours Retry-After.
 */
export class RetryingClient {
  readonly #agent: Agent;
  readonly #options: ClientOptions;
  readonly #clock: Pick<Clock, 'elapsed' | 'sleep'>;
  /** The number of retries by their cause: the previous response, or the code of an error. */
  readonly resends = new Map<string, number>();
  #closed = false;
  #persist: number;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    this.#persist = options.retryWindowMs;
    const { connectTimeout, answerTimeout, keepAlive } = { ...TRANSPORT, ...options.transport };
    this.#agent = new Agent({
      connections: 64,
      keepAliveTimeout: 2_000,
      keepAliveMaxTimeout: 2_000,
      headersTimeout: answerTimeout,
      connectTimeout,
      pipelining: keepAlive ? 1 : 0,
    });
  }

  async send(what: ClientRequest): Promise<ClientReply> {
    const begun = this.#clock.elapsed();
    for (let tries = 1; ; tries += 1) {
      const reply = await this.#once(what, tries).catch((error: unknown) =>
        isNativeError(error) ? error : new Error(String(error)),
      );
      if (isUncertain(reply)) what.onUncertain?.();
      const again = isNativeError(reply) || [429, 503, 504].includes(reply.status);
      if (!again) return reply;
      const pause = Math.max(backoffMs(tries, 50, 1_000) * (0.5 + Math.random()), retryAfter(reply));
      if (this.#clock.elapsed() + pause >= begun + this.#persist || this.#closed) {
        if (isNativeError(reply)) throw reply;
        return reply;
      }
      const cause = describeCause(reply);
      this.resends.set(cause, (this.resends.get(cause) ?? 0) + 1);
      await this.#clock.sleep(pause);
    }
  }

  /** The total number of retries. */
  get resent(): number {
    return [...this.resends.values()].reduce((sum, each) => sum + each, 0);
  }

  /** Stops retrying; a request in flight may still be answered. */
  stopRetrying(): void {
    this.#persist = 0;
  }

  /** Cancels the requests in flight. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.#agent.destroy();
  }

  async #once({ method, path, body, key, accept, asBytes }: ClientRequest, tries: number): Promise<ClientReply> {
    const response = await request(`${this.#options.origin()}${path}`, {
      dispatcher: this.#agent,
      method,
      headers: {
        authorization: `Bearer ${await this.#options.token()}`,
        // A client that names the type of problems gets them as they are, whatever shape a system gives its errors.
        accept: accept ?? '*/*, application/problem+json',
        // The retry window bounds a request, so the gateway must not hold it while a database is away.
        prefer: 'wait=0',
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...(key === undefined ? {} : { 'idempotency-key': key }),
      },
      body: body === undefined ? null : JSON.stringify(body),
    });
    const headers: Record<string, string> = {};
    for (const [name, value] of Object.entries(response.headers)) headers[name] = String(value);
    return {
      status: response.statusCode,
      headers,
      body: await readBody(response, asBytes),
      tries,
    };
  }
}

function isUncertain(reply: ClientReply | Error): boolean {
  return isNativeError(reply) ? !('code' in reply && NEVER_SENT.has(String(reply.code))) : reply.status >= 500;
}

/** Returns why a request failed: status and code of the answer, or the code of an error. */
export function describeCause(reply: ClientReply | Error): string {
  if (isNativeError(reply)) return 'code' in reply ? String(reply.code) : reply.message;
  const { code = '', detail = '' } =
    typeof reply.body === 'object' ? (reply.body as { code?: string; detail?: string }) : {};
  return [reply.status, code, detail].filter(Boolean).join(' ');
}

/** Returns the delay that a response's Retry-After header asks for, in milliseconds. */
function retryAfter(reply: ClientReply | Error): number {
  const seconds = isNativeError(reply) ? NaN : Number(reply.headers['retry-after']);
  return seconds >= 0 ? seconds * 1_000 : 0;
}

async function readBody({ statusCode, headers, body }: Dispatcher.ResponseData, asBytes = false): Promise<unknown> {
  if (asBytes && statusCode < 400) return Buffer.from(await body.arrayBuffer());
  const text = await body.text();
  return String(headers['content-type']).includes('json') ? JSON.parse(text) : text;
}
