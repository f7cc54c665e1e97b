import type { Readable } from 'node:stream';
import { httpErrors, type HttpClient, type HttpRequest, type HttpResponse } from '@tradewind/chassis/http/client.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { LinkedAbort } from '@tradewind/resilience/linked-abort.ts';
import type { Call, Outcome } from '@tradewind/resilience/policy.ts';
import type { Verdict } from '@tradewind/resilience/retry.ts';
import type { RetryBudget } from '@tradewind/resilience/retry-budget.ts';
import type { Attempt, AttemptEnd, Balancer } from './balancer.ts';
import { isActive } from './eligible.ts';
import { isInternalError, isRefusal, isServerError } from './refusal.ts';

/** The result of one attempt, and whether the request may be retried. */
export class Attempted {
  readonly result: { response: HttpResponse } | { error: CodedError };
  readonly next: Verdict;
  readonly pauseMs: number;

  constructor(result: Attempted['result'], next: Verdict = 'final', pauseMs = 0) {
    this.result = result;
    this.next = next;
    this.pauseMs = pauseMs;
  }

  static of(outcome: Outcome): Attempted | undefined {
    return outcome.status === 'fulfilled' && outcome.value instanceof Attempted ? outcome.value : undefined;
  }
}

export interface AttemptsOptions {
  /** The client that sends to a single endpoint: the `service` of its requests is an origin. */
  http: HttpClient;
  balancer: Balancer;
  budget: RetryBudget;
  /** Called for each attempt after the first. */
  onRepeat(reason: 'retry' | 'hedge'): void;
}

/**
 * The pause before a retry when there is no other endpoint. It is needed because connections are still routed to a
 * replaced pod for a moment after the pod has gone.
 */
const PAUSE_MS = 100;

export function noReplica(service: string): CodedError {
  return httpErrors.error('http-unreachable', `no replica of ${service} is ready`);
}

export function reads({ method }: HttpRequest): boolean {
  return method === 'GET' || method === 'HEAD' || method === 'OPTIONS';
}

/**
 * Runs the attempts of one request, each at another endpoint. A request that was never sent is retried at once; one
 * that may have arrived, only if it is idempotent.
 */
export class Attempts {
  readonly #request: HttpRequest;
  readonly #options: AttemptsOptions;
  readonly #repeatable: boolean;
  readonly #maxWaitMs: number;
  readonly #tried = new Set<string>();
  /** The latest attempt, while it is in flight. */
  #running: { attempt: Attempt; ended: Promise<Attempted> } | undefined;
  /** Whether any attempt may have reached an endpoint and taken effect. */
  #mayHaveArrived = false;
  /**
   * The refusal or error response after which the request was retried. The caller gets it if no other response comes.
   */
  #refusal: HttpResponse | undefined;
  /** Origins that answered with a server error. */
  #erring: string[] | undefined;
  #paused = false;

  /** @param maxWaitMs as for `Attempt.whenStuck` */
  constructor(request: HttpRequest, options: AttemptsOptions, maxWaitMs = 0) {
    this.#maxWaitMs = maxWaitMs;
    this.#request = request;
    this.#options = options;
    this.#repeatable = request.repeatable ?? reads(request);
  }

  /** Makes one more attempt. It rejects only when the request cannot be sent at all. */
  next(call: Call): Promise<Attempted> {
    if (this.#running && !this.#isAnotherActive({ standby: false })) return this.#running.ended;
    if (this.#tried.size > 0) this.#options.onRepeat(this.#running ? 'hedge' : 'retry');
    const { balancer } = this.#options;
    const attempt = balancer.choose(this.#request.client ?? '', this.#tried, this.#request.replica);
    // The last replica disappeared during this request. `conclude` knows whether an earlier attempt may have arrived.
    if (!attempt) return Promise.resolve(new Attempted({ error: noReplica(this.#request.service) }));
    this.#tried.add(attempt.origin);
    const mayMove = this.#repeatable && balancer.endpoints.length > 1;
    const ended = mayMove ? this.#sendUnlessStuck(attempt, call) : this.#send(attempt, call);
    this.#running = { attempt, ended };
    return ended;
  }

  /**
   * Turns the last attempt into the request's result. A refusal means that nothing was done, so it is never returned
   * for a write that may have arrived.
   * @throws `http-unreachable` only where no attempt can have arrived
   */
  conclude({ result }: Attempted): HttpResponse {
    const response = 'response' in result ? result.response : this.#refusal;
    const isUnknown = this.#mayHaveArrived && !reads(this.#request);
    if (response && !(isUnknown && isRefusal(response))) return response;
    const cause = 'error' in result ? result.error : undefined;
    if (cause && (!this.#mayHaveArrived || !httpErrors.is(cause, 'http-unreachable'))) throw cause;
    throw httpErrors.error('http-timeout', `${this.#request.service} did not answer`, { cause });
  }

  /**
   * Sends an attempt, and abandons it if the endpoint gets stuck. Abandoning a hung endpoint costs no retry budget:
   * that endpoint does no work, so no load is added. A failing endpoint may just be slow like all the others, so
   * abandoning it costs one retry.
   */
  #sendUnlessStuck(attempt: Attempt, call: Call): Promise<Attempted> {
    return new Promise((resolve, reject) => {
      const abort = new LinkedAbort(call.signal);
      attempt.whenStuck((how) => {
        if (!this.#isAnotherActive() || !(how === 'idle' || this.#options.budget.spend())) return;
        this.#mayHaveArrived = true;
        const error = httpErrors.error('http-timeout', `${this.#request.service} hangs`);
        this.#forget(attempt);
        resolve(new Attempted({ error }, 'never-sent'));
        abort.abort(error);
      }, this.#maxWaitMs);
      this.#send(attempt, call, abort.signal).then(
        (attempted) => {
          abort.unlink();
          resolve(attempted);
        },
        (error: Error) => {
          abort.unlink();
          reject(error);
        },
      );
    });
  }

  #send(attempt: Attempt, { deadline, signal: outer }: Call, signal = outer): Promise<Attempted> {
    const { balancer, http } = this.#options;
    const { origin } = attempt;
    return http.send({ ...this.#request, service: origin, deadline, signal }).then(
      (response) => {
        this.#forget(attempt);
        this.#count(attempt, response);
        if (response.headers['connection'] === 'close') balancer.requestProbe(origin);
        if (response.rest) destroyOnAbort(response.rest, [signal, outer]);
        return this.#judgeResponse(response);
      },
      (error: unknown) => {
        this.#forget(attempt);
        const end = signal?.aborted ? 'given-up' : endOf(error);
        attempt.end(end);
        return this.#judgeFailure(error, end);
      },
    );
  }

  #forget(attempt: Attempt): void {
    if (this.#running?.attempt === attempt) this.#running = undefined;
  }

  /**
   * Records a response. A response without an error proves that this request's earlier server errors were the fault of
   * the endpoints that gave them, and not of the request.
   */
  #count(attempt: Attempt, response: HttpResponse): void {
    const end = isServerError(response) ? 'server-error' : isRefusal(response) ? 'refused' : 'answered';
    attempt.end(end);
    if (end === 'server-error') (this.#erring ??= []).push(attempt.origin);
    if (end !== 'answered' || !this.#erring) return;
    for (const origin of this.#erring.splice(0)) if (origin !== attempt.origin) this.#options.balancer.blame(origin);
  }

  /**
   * Decides whether to retry after a 500. One other endpoint is tried, even a standby: a request that fails twice would
   * fail everywhere.
   */
  #judgeInternalError(response: HttpResponse): Attempted {
    this.#mayHaveArrived = true;
    const isOpen = this.#repeatable && !response.rest && !this.#refusal;
    if (!isOpen || !this.#isAnotherActive()) return new Attempted({ response });
    this.#refusal = response;
    return new Attempted({ response }, 'repeatable');
  }

  #judgeResponse(response: HttpResponse): Attempted {
    if (isInternalError(response)) return this.#judgeInternalError(response);
    // A refusal is retried only once, unless an earlier attempt has an unknown outcome.
    const isOpen = isRefusal(response) && !response.rest && (!this.#refusal || this.#mayHaveArrived);
    if (!isOpen || !this.#repeatable || !this.#isAnotherActive({ standby: false })) return new Attempted({ response });
    this.#refusal = response;
    return new Attempted({ response }, 'repeatable');
  }

  #judgeFailure(error: unknown, end: AttemptEnd): Attempted {
    if (!(error instanceof CodedError)) throw error;
    if (httpErrors.is(error, 'http-unreachable')) return this.#judgeUnreachable(error);
    this.#mayHaveArrived = true;
    if (end !== 'unreachable' || !this.#repeatable) return new Attempted({ error });
    return this.#isAnotherActive() ? new Attempted({ error }, 'repeatable') : this.#pauseOnce(error, 'repeatable');
  }

  #judgeUnreachable(error: CodedError): Attempted {
    if (this.#options.balancer.endpoints.some(({ origin }) => !this.#tried.has(origin)))
      return new Attempted({ error }, 'never-sent');
    return this.#pauseOnce(error, 'never-sent');
  }

  /** Pauses once, then retries at the same endpoint, or at another that is back by then. */
  #pauseOnce(error: CodedError, next: Verdict): Attempted {
    if (this.#paused) return new Attempted({ error });
    this.#paused = true;
    return new Attempted({ error }, next, PAUSE_MS);
  }

  /**
   * Whether another endpoint could take the request.
   * @param options with `standby: false`, standbys do not count, since the serving endpoint is only slow.
   */
  #isAnotherActive({ standby = true } = {}): boolean {
    return this.#options.balancer.endpoints.some(
      (endpoint) => !this.#tried.has(endpoint.origin) && isActive(endpoint) && (standby || endpoint.tier === 0),
    );
  }
}

/** Closes a streamed response when its attempt loses against another or its caller leaves, to free the connection. */
function destroyOnAbort(rest: Readable, signals: (AbortSignal | undefined)[]): void {
  if (signals.some((signal) => signal?.aborted)) rest.destroy();
  for (const signal of signals) signal?.addEventListener('abort', () => rest.destroy(), { once: true });
}

function endOf(error: unknown): AttemptEnd {
  if (httpErrors.is(error, 'http-unreachable') || httpErrors.is(error, 'http-interrupted')) return 'unreachable';
  // Any other error means that the request could not be sent, which says nothing about the endpoint.
  return httpErrors.is(error, 'http-timeout') ? 'timed-out' : 'given-up';
}
