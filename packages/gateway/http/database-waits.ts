import type { Clock } from '@tradewind/chassis/clock.ts';
import { httpErrors, type HttpClient, type HttpRequest, type HttpResponse } from '@tradewind/chassis/http/client.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { declinesToWait } from '@tradewind/core/http/prefer-wait.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { DatabaseWatch } from './database-watch.ts';
import { Shares, type Party } from './shares.ts';

export interface DatabaseWaitsOptions {
  http: HttpClient;
  clock: Clock;
  /** How long a request may wait, in ms from its arrival; 0 if none waits. */
  withinMs: number;
  /** The deadline of each repetition, in ms. */
  timeoutMs: number;
  /** The most requests that wait for one service. */
  limit: number;
}

type Send = (request: HttpRequest) => Promise<HttpResponse>;
type Result = { answer: HttpResponse } | { error: unknown };

/**
 * What a failure says of the database. `certain`: it is away. `suspected`: its service must be asked. `aftermath`: nothing, but
 * an outage also causes such failures. `none`: the result is final.
 */
type Outage = 'certain' | 'suspected' | 'aftermath' | 'none';

/** A request that fails although its service says that it is ready is repeated less and less often. */
const PAUSE = { stepMs: 250, maxMs: 2_000 };

/** The service of a request that takes this long is asked whether it has its database. */
const SLOW_MS = 2_000;

const OUTAGES: Record<string, Outage> = {
  'store-unavailable': 'certain',
  'service-unavailable': 'suspected',
  'view-unavailable': 'suspected',
  'deadline-exceeded': 'suspected',
  'http-timeout': 'suspected',
  'timed-out': 'suspected',
  'http-unreachable': 'aftermath',
  'http-interrupted': 'aftermath',
  'breaker-open': 'aftermath',
  'bulkhead-full': 'aftermath',
  overloaded: 'aftermath',
};

/**
 * Holds the reads, and the writes with a key, of a service whose database fails over, and repeats them when it is back. They
 * hold no slot of the requests in flight meanwhile.
 */
export class DatabaseWaits {
  readonly #options: DatabaseWaitsOptions;
  readonly #services = new Map<string, { watch: DatabaseWatch; shares: Shares }>();
  #isStopped = false;

  constructor(options: DatabaseWaitsOptions) {
    this.#options = options;
  }

  /**
   * Sends a request, and again after an outage of its service's database.
   * @param signal aborts when the client has gone
   * @throws Problem `store-unavailable`, or as `send`
   */
  send(party: Party, request: HttpRequest, signal: AbortSignal | undefined, send: Send): Promise<HttpResponse> {
    return this.#options.withinMs > 0 && mayWait(request)
      ? this.#sendOrWait(party, request, signal, send)
      : send(request);
  }

  /** Ends every wait at its next look. */
  stop(): void {
    this.#isStopped = true;
  }

  async #sendOrWait(party: Party, request: HttpRequest, signal: AbortSignal | undefined, send: Send) {
    const { clock, withinMs, timeoutMs } = this.#options;
    const { watch, shares } = this.#of(request.service);
    const end = clock.elapsed() + withinMs;
    // By this request's deadline, a new primary may look healthy while its commits still wait for a standby.
    const cancelLook = clock.after(SLOW_MS, () => void watch.look());
    let result = watch.isAway ? undefined : await settle(send(request));
    cancelLook();
    if (result && !this.#isWorthWaiting(result, watch)) return unwrap(result);
    const leave = shares.enter(party);
    if (!leave) return result ? unwrap(result) : send(request);
    try {
      for (let failures = 1; await this.#untilBack(watch, end, signal); failures += 1) {
        result = await settle(send({ ...request, deadline: clock.now() + timeoutMs }));
        if (!this.#isWorthWaiting(result, watch)) break;
        await clock.sleep(Math.min(failures * PAUSE.stepMs, PAUSE.maxMs), signal);
      }
    } finally {
      leave();
    }
    return unwrap(result ?? neverSent(signal));
  }

  #isWorthWaiting(result: Result, watch: DatabaseWatch): boolean {
    const outage = outageOf(result);
    if (outage === 'certain') watch.noteAway();
    return outage === 'aftermath' ? watch.msSinceAway < this.#options.withinMs : outage !== 'none';
  }

  /** @returns false if the wait is over instead, or if the database has not been away */
  async #untilBack(watch: DatabaseWatch, end: number, signal: AbortSignal | undefined): Promise<boolean> {
    const { clock, withinMs } = this.#options;
    const goesOn = () => clock.elapsed() < end && !signal?.aborted && !this.#isStopped;
    while (goesOn()) if (!(await watch.look())) return goesOn() && watch.msSinceAway < withinMs;
    return false;
  }

  #of(service: string) {
    const { http, clock, limit } = this.#options;
    let known = this.#services.get(service);
    if (!known) {
      known = { watch: new DatabaseWatch(service, http, clock), shares: new Shares(limit) };
      this.#services.set(service, known);
    }
    return known;
  }
}

/** Whether a request to a service may be held during an outage, and sent again. */
export function mayWait({
  method,
  headers,
  repeatable,
}: Pick<HttpRequest, 'method' | 'headers' | 'repeatable'>): boolean {
  return (repeatable === true || method === 'GET' || method === 'HEAD') && !declinesToWait(headers);
}

function settle(sent: Promise<HttpResponse>): Promise<Result> {
  return sent.then(
    (answer) => ({ answer }),
    (error: unknown) => ({ error }),
  );
}

function neverSent(signal: AbortSignal | undefined): Result {
  const late = new Problem('store-unavailable', 'The database did not come back in time.');
  return { error: signal?.aborted ? httpErrors.error('http-aborted') : late };
}

function unwrap(result: Result): HttpResponse {
  if ('error' in result) throw result.error;
  return result.answer;
}

function outageOf(result: Result): Outage {
  if ('error' in result) return outageOfCode(asRecord(result.error).code);
  const { status, body, rest } = result.answer;
  if ((status !== 503 && status !== 504) || rest) return 'none';
  // An answer to HEAD has no body.
  return body.length === 0 ? 'suspected' : outageOfCode(/"code":"([\w-]+)"/.exec(body.toString())?.[1]);
}

function outageOfCode(code: unknown): Outage {
  return (typeof code === 'string' && Object.hasOwn(OUTAGES, code) && OUTAGES[code]) || 'none';
}
