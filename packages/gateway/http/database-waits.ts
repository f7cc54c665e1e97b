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
type Result<Answer> = { answer: Answer } | { error: unknown };

/** Makes one attempt. A repetition gets a new deadline, in epoch milliseconds. */
type Attempt<Answer> = (deadline?: number) => Promise<Answer>;

/** Who waits for the database of which service. */
interface Waiter {
  service: string;
  party: Party;
  /** Aborts when the client has gone. */
  signal: AbortSignal | undefined;
}

/**
 * What a failure says of the database. `certain`: it is away. `suspected`: its service must be asked. `aftermath`: nothing, but
 * an outage also causes such failures. `none`: the result is final.
 */
type Outage = 'certain' | 'suspected' | 'aftermath' | 'none';

/** With a last repetition, this stays below the minute after which many proxies give up. */
export const FAILOVER_WAIT_MS = 35_000;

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
    if (!mayWait(request)) return send(request);
    const attempt = (deadline?: number) => send(deadline === undefined ? request : { ...request, deadline });
    return this.hold({ service: request.service, party, signal }, attempt, outageOfAnswer);
  }

  /**
   * Makes an attempt, and again after an outage of the service's database.
   * @param judge tells an answer that may come from an outage. By default only errors may.
   * @throws Problem `store-unavailable`, or as `attempt`
   */
  hold<Answer>(waiter: Waiter, attempt: Attempt<Answer>, judge?: (answer: Answer) => Outage): Promise<Answer> {
    if (this.#options.withinMs <= 0) return attempt();
    return this.#attemptOrWait(waiter, attempt, (result) =>
      'error' in result ? outageOfCode(asRecord(result.error).code) : (judge?.(result.answer) ?? 'none'),
    );
  }

  /** Ends every wait at its next poll. */
  stop(): void {
    this.#isStopped = true;
  }

  async #attemptOrWait<Answer>(
    { service, party, signal }: Waiter,
    attempt: Attempt<Answer>,
    outageOf: (result: Result<Answer>) => Outage,
  ): Promise<Answer> {
    const { clock, withinMs, timeoutMs } = this.#options;
    const { watch, shares } = this.#of(service);
    const end = clock.elapsed() + withinMs;
    // By this request's deadline, a new primary may look healthy while its commits still wait for a standby.
    const cancelPoll = clock.after(SLOW_MS, () => void watch.look());
    let result = watch.isAway ? undefined : await settle(attempt());
    cancelPoll();
    if (result && !this.#isWorthWaiting(outageOf(result), watch)) return unwrap(result);
    const leave = shares.enter(party);
    if (!leave) return result ? unwrap(result) : attempt();
    try {
      for (let failures = 1; await this.#untilBack(watch, end, signal); failures += 1) {
        result = await settle(attempt(clock.now() + timeoutMs));
        if (!this.#isWorthWaiting(outageOf(result), watch)) break;
        await clock.sleep(Math.min(failures * PAUSE.stepMs, PAUSE.maxMs), signal);
      }
    } finally {
      leave();
    }
    return unwrap(result ?? neverSent(signal));
  }

  #isWorthWaiting(outage: Outage, watch: DatabaseWatch): boolean {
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

function settle<Answer>(sent: Promise<Answer>): Promise<Result<Answer>> {
  return sent.then(
    (answer) => ({ answer }),
    (error: unknown) => ({ error }),
  );
}

function neverSent(signal: AbortSignal | undefined): Result<never> {
  const late = new Problem('store-unavailable', 'The database did not come back in time.');
  return { error: signal?.aborted ? httpErrors.error('http-aborted') : late };
}

function unwrap<Answer>(result: Result<Answer>): Answer {
  if ('error' in result) throw result.error;
  return result.answer;
}

/** Whether an answer says that the database of its service is away. */
export function saysDatabaseIsAway(answer: HttpResponse): boolean {
  return outageOfAnswer(answer) === 'certain';
}

function outageOfAnswer({ status, body, rest }: HttpResponse): Outage {
  if ((status !== 503 && status !== 504) || rest) return 'none';
  // An answer to HEAD has no body.
  return body.length === 0 ? 'suspected' : outageOfCode(/"code":"([\w-]+)"/.exec(body.toString())?.[1]);
}

function outageOfCode(code: unknown): Outage {
  return (typeof code === 'string' && Object.hasOwn(OUTAGES, code) && OUTAGES[code]) || 'none';
}
