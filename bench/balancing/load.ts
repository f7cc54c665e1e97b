import { Pool, type Dispatcher } from 'undici';

/** Returns the time in epoch ms with fractions, which is the same for all processes of a machine. */
export const now = (): number => performance.timeOrigin + performance.now();

export interface Answer {
  /** When the request was due, in epoch ms. */
  at: number;
  /** The time from when the request was due until the whole response was there. */
  ms: number;
  /** The response's status; 0 if the connection broke. */
  status: number;
  /** The name of the replica that answered. */
  replica: string;
}

export interface Request {
  /** The HTTP method. Default `GET`. */
  method?: 'GET' | 'POST';
  path: string;
  headers?: Record<string, string>;
  answered?(answer: Answer): void;
}

/**
 * Runs an open loop: it calls `begin` at this rate, whether or not earlier calls have ended.
 * @param begin gets the call's sequence number, and the time at which the call was due
 */
export async function atRate<T>(
  { perSecond, forMs }: { perSecond: number; forMs: number },
  begin: (number: number, due: number) => Promise<T>,
): Promise<T[]> {
  const results: Promise<T>[] = [];
  const begun = now();
  const total = Math.round((perSecond * forMs) / 1_000);
  while (results.length < total) {
    for (const due = ((now() - begun) * perSecond) / 1_000; results.length < Math.min(total, due);)
      results.push(begin(results.length, begun + (results.length * 1_000) / perSecond));
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
  return Promise.all(results);
}

/** Clients of a proxy, none of which tries again. */
export class Clients {
  readonly #pool: Pool;

  constructor(origin: string, connections = 2_000) {
    this.#pool = new Pool(origin, { connections, pipelining: 1, headersTimeout: 60_000, keepAliveTimeout: 60_000 });
  }

  send({ method = 'GET', path, headers = {}, answered }: Request, at = now()): Promise<Answer> {
    return new Promise((resolve) => {
      const end = (answer: Answer) => {
        answered?.(answer);
        resolve(answer);
      };
      this.#pool.dispatch({ method, path, headers }, new Exchange(at, end));
    });
  }

  sendAtRate(perSecond: number, forMs: number, next: (number: number) => Request): Promise<Answer[]> {
    return atRate({ perSecond, forMs }, (number, due) => this.send(next(number), due));
  }

  /** Sends requests in a closed loop: each client sends its next request when the last was answered. */
  async sendInTurns(clients: number, total: number, next: (number: number) => Request): Promise<Answer[]> {
    const answers: Answer[] = [];
    let sent = 0;
    const run = async (): Promise<void> => {
      while (sent < total) answers.push(await this.send(next(sent++)));
    };
    await Promise.all(Array.from({ length: clients }, run));
    return answers;
  }

  close(): Promise<void> {
    return this.#pool.destroy();
  }
}

class Exchange implements Dispatcher.DispatchHandler {
  readonly #answer: Answer;
  readonly #resolve: (answer: Answer) => void;

  constructor(at: number, resolve: (answer: Answer) => void) {
    this.#answer = { at, ms: 0, status: 0, replica: '' };
    this.#resolve = resolve;
  }

  onRequestStart(): void {
    // undici requires this handler, which has nothing to do.
  }

  onResponseStart(_: unknown, status: number, headers: Record<string, string | string[] | undefined>): void {
    this.#answer.status = status;
    this.#answer.replica = String(headers['x-replica'] ?? '');
  }

  onResponseData(): void {
    // undici requires this handler too.
  }

  onResponseEnd(): void {
    this.#answer.ms = now() - this.#answer.at;
    this.#resolve(this.#answer);
  }

  onResponseError(): void {
    this.#answer.status = 0;
    this.onResponseEnd();
  }
}

export const failed = ({ status }: Answer): boolean => status === 0 || status >= 500;
