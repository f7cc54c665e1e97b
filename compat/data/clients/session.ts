import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

/** A running platform, as far as its users can see it. */
export interface Target {
  /** The gateway's origin. */
  origin: string;
  /** Runs the command line that came with the platform. */
  tradewind(...args: string[]): Promise<{ code: number; out: string; err: string }>;
}

export interface Reply<Body = unknown> {
  status: number;
  headers: Record<string, string | undefined>;
  body: Body;
}

interface RequestOptions {
  body?: object;
  /** Idempotency key of a POST. Default: a new one. */
  key?: string;
  headers?: Record<string, string>;
}

const PATIENCE_MS = 120_000;
const POLL_MS = 100;
/** The statuses after which, by every release's documentation, a client sends the same request again. */
const TRY_AGAIN = [429, 503, 504];

/** The HTTP requests of one caller. */
export class Session {
  readonly #origin: string;
  readonly #token: string | undefined;

  constructor(origin: string, token?: string) {
    this.#origin = origin;
    this.#token = token;
  }

  /**
   * Opens a session with a new token.
   * @param who flags of `tradewind token`
   */
  static async open(target: Target, ...who: string[]): Promise<Session> {
    const { code, out, err } = await target.tradewind('token', ...who);
    if (code !== 0) throw new Error(err);
    return new Session(target.origin, out);
  }

  get<Body>(path: string, headers: Record<string, string> = {}): Promise<Reply<Body>> {
    return this.send('GET', path, { headers });
  }

  post<Body>(path: string, { key = randomUUID(), headers, ...rest }: RequestOptions = {}): Promise<Reply<Body>> {
    return this.send('POST', path, { ...rest, headers: { 'idempotency-key': key, ...headers } });
  }

  async send<Body>(method: string, path: string, options: Omit<RequestOptions, 'key'>): Promise<Reply<Body>> {
    for (const end = Date.now() + PATIENCE_MS; ; await sleep(POLL_MS)) {
      const reply = await this.#sendOnce<Body>(method, path, options);
      if (!TRY_AGAIN.includes(reply.status) || Date.now() > end) return reply;
    }
  }

  /** Reads a resource until it exists and fits. @throws Error with the last answer */
  async poll<Body>(path: string, fits: (body: Body) => boolean = () => true): Promise<Reply<Body>> {
    for (const end = Date.now() + PATIENCE_MS; ; await sleep(POLL_MS)) {
      const reply = await this.get<Body>(path);
      if (reply.status === 200 && fits(reply.body)) return reply;
      if (![200, 404].includes(reply.status) || Date.now() > end)
        throw new Error(`Waited in vain for GET ${path}: ${reply.status} ${JSON.stringify(reply.body)}`);
    }
  }

  async #sendOnce<Body>(method: string, path: string, { body, headers }: RequestOptions): Promise<Reply<Body>> {
    const response = await fetch(new URL(path, this.#origin), {
      method,
      headers: {
        // Connections are not reused, since a busy machine may reuse one just as the server closes it.
        connection: 'close',
        ...(this.#token !== undefined && { authorization: `Bearer ${this.#token}` }),
        ...(body && { 'content-type': 'application/json' }),
        ...headers,
      },
      body: body ? JSON.stringify(body) : null,
    });
    const text = await response.text();
    return {
      status: response.status,
      headers: Object.fromEntries(response.headers),
      body: (response.headers.get('content-type')?.includes('json') ? JSON.parse(text) : text) as Body,
    };
  }
}
