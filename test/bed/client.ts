import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Agent } from 'undici';

export interface ClientOptions {
  /** Returns the origin for the next attempt. */
  origin(): string;
  token: string;
  /** How long a request is sent again with its key. With 0 it is sent once. */
  retryForMs?: number;
  /** The statuses after which a request is sent again, and the pause before that. */
  retryOn?: number[];
  pauseMs?: number;
  /** How long an attempt waits for its answer to begin. */
  timeoutMs?: number;
  /** The most connections to one origin, or null for no limit. A limit keeps retries from swamping a slow system. */
  connections?: number | null;
}

export interface RequestOptions {
  /** The idempotency key of a POST. Default: a new one. */
  key?: string;
  headers?: Record<string, string>;
  /** These take the place of the client's own. An empty token sends none. */
  token?: string;
  origin?: string;
  retryForMs?: number;
  signal?: AbortSignal;
}

export interface Answer<Body = unknown> {
  /** The request's method and path. */
  request: string;
  /** The status is 0 if no answer came, and the body then says why. */
  status: number;
  ok: boolean;
  headers: Record<string, string | string[] | undefined>;
  body: Body;
  /** When the attempt was sent, and when it ended, by `performance.now()`. */
  sentAt: number;
  at: number;
}

const DEFAULTS = { retryForMs: 180_000, retryOn: [0, 429, 503, 504], pauseMs: 500, timeoutMs: 60_000, connections: 64 };

/** Sends the requests of a load, and keeps a record of those that fail. */
export class Client {
  requests = 0;
  /** The last answers of the requests that did not succeed. */
  readonly failures: Answer[] = [];
  /** The attempts after which a request was sent again. */
  readonly retried: Answer[] = [];
  readonly options: Required<ClientOptions>;
  readonly #agent: Agent;

  constructor(options: ClientOptions) {
    this.options = { ...DEFAULTS, ...options };
    this.#agent = new Agent({ headersTimeout: this.options.timeoutMs, connections: this.options.connections });
  }

  /** Sends a GET, or a POST if there is a body. `null` stands for a POST without one. This never rejects. */
  async send<Body>(path: string, body?: object | null, options: RequestOptions = {}): Promise<Answer<Body>> {
    const { retryForMs, retryOn, pauseMs } = { ...this.options, ...options };
    const keyed = { ...options, key: options.key ?? randomUUID() };
    this.requests += 1;
    for (const end = performance.now() + retryForMs; ; await sleep(pauseMs)) {
      const answer = await this.#attempt(path, body, keyed);
      const isLast = !retryOn.includes(answer.status) || answer.at >= end || this.#agent.destroyed;
      if (!answer.ok) (isLast ? this.failures : this.retried).push(answer);
      if (isLast) return answer as Answer<Body>;
    }
  }

  /** Is like `send`. @returns the answer's body @throws Error unless the request succeeds */
  async call<Body>(...request: Parameters<Client['send']>): Promise<Body> {
    const answer = await this.send<Body>(...request);
    if (!answer.ok) throw new Error(describeFailures([answer]));
    return answer.body;
  }

  /** Sends a request once and off the record, and leaves the answer's body to be read as a stream. */
  open(path: string, body?: object | null, options: RequestOptions = {}) {
    const { origin = this.options.origin(), token = this.options.token, key = randomUUID(), signal } = options;
    const headers = {
      ...(token && { authorization: `Bearer ${token}` }),
      ...(body !== undefined && { 'idempotency-key': key }),
      ...(body && { 'content-type': 'application/json' }),
      ...options.headers,
    };
    return this.#agent.request({
      origin,
      path,
      method: methodOf(body),
      headers,
      signal,
      body: body && JSON.stringify(body),
    });
  }

  /** Gives up the requests that have not succeeded. */
  close(): Promise<void> {
    return this.#agent.destroy();
  }

  async #attempt(path: string, sent: object | null | undefined, options: RequestOptions): Promise<Answer> {
    const begun = { request: `${methodOf(sent)} ${path}`, sentAt: performance.now() };
    try {
      const { statusCode: status, headers, body: stream } = await this.open(path, sent, options);
      const body = await (headers['content-type']?.includes('json') ? stream.json() : stream.text());
      return { ...begun, status, ok: status < 300, headers, body, at: performance.now() };
    } catch (error) {
      return { ...begun, status: 0, ok: false, headers: {}, body: String(error), at: performance.now() };
    }
  }
}

const methodOf = (body: unknown) => (body === undefined ? 'GET' : 'POST');

/** Counts failures by their status, with the first of each as an example. */
export function describeFailures(failures: Answer[]): string {
  const kinds = [...Map.groupBy(failures, ({ status }) => status)].map(
    ([status, all]) => `${all.length} × ${status}, first to ${all[0]?.request}: ${JSON.stringify(all[0]?.body)}`,
  );
  return kinds.join('; ') || 'none';
}

export function isReady(origin: string): Promise<boolean> {
  return fetch(`${origin}/health/ready`, { signal: AbortSignal.timeout(2_000) })
    .then((answer) => answer.text().then(() => answer.ok))
    .catch(() => false);
}
