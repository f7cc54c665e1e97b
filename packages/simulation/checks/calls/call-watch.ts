import { httpErrors, type HttpClient, type HttpRequest, type HttpResponse } from '@tradewind/chassis/http/client.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { policyErrors } from '@tradewind/resilience/errors.ts';
import type { Breach } from '../breach.ts';
import type { AttemptEnd, CallEnd, CallRule, ObservedAttempt, ObservedCall } from './observed.ts';
import type { ServiceView } from './service-view.ts';

export interface CallWatchOptions {
  caller: string;
  /** Returns the time in milliseconds, as the caller's timers see it. */
  now(): number;
  /** How far the clock that the caller's deadlines use is ahead of `now`. Default 0. */
  aheadMs?(): number;
  /** Returns the observed state of the service that a name, or a replica's origin, belongs to. */
  viewOf(target: string): ServiceView;
  report(breach: Breach): void;
}

/** The header by which the simulated network groups the attempts of one call. */
const CALL_HEADER = 'x-simulated-call';
/** Statuses that count as failures: the service, or a proxy in front of it, is unavailable. */
const UNAVAILABLE = new Set([502, 503, 504]);

/**
 * Observes one process's HTTP calls above and below its balancer, and checks each call and its attempts against the
 * rules.
 */
export class CallWatch {
  readonly #options: CallWatchOptions;
  readonly #calls = new Map<string, ObservedCall>();
  /** The rules that were already broken, so that each is reported once. */
  readonly #broken = new Set<CallRule>();
  #count = 0;

  constructor(options: CallWatchOptions) {
    this.#options = options;
  }

  /** Wraps the client through which the process calls services, to observe whole calls. */
  calls(http: HttpClient): HttpClient {
    return { send: (request) => this.#call(http, request) };
  }

  /** Wraps the client that sends a request to one replica, to observe single attempts. */
  attempts(http: HttpClient): HttpClient {
    return {
      send: (request) => {
        const { [CALL_HEADER]: id = '', ...headers } = request.headers;
        const call = this.#calls.get(id);
        if (!call) throw new Error(`an attempt at ${request.service} belongs to no call`);
        return this.#attempt(http, { ...request, headers }, call);
      },
    };
  }

  probes(http: HttpClient): HttpClient {
    return { send: (request) => this.#follow(http, request) };
  }

  async #call(http: HttpClient, request: HttpRequest): Promise<HttpResponse> {
    const { service, method, deadline, repeatable = method === 'GET' || method === 'HEAD' } = request;
    const id = (this.#count += 1);
    const aheadMs = this.#options.aheadMs?.() ?? 0;
    const call: ObservedCall = { id, service, repeatable, deadline, aheadMs, attempts: [], returned: false };
    this.#calls.set(String(id), call);
    this.#check(call, (rule, now) => rule.called?.(call, now));
    try {
      const answer = await http.send({ ...request, headers: { ...request.headers, [CALL_HEADER]: String(id) } });
      this.#return(call, UNAVAILABLE.has(answer.status) ? 'unavailable' : answer.status === 500 ? 'error' : 'answered');
      return answer;
    } catch (error) {
      this.#return(call, wasNotMade(error) ? 'not-made' : 'failed');
      throw error;
    }
  }

  #return(call: ObservedCall, end: CallEnd): void {
    call.returned = true;
    // A clock that has jumped ahead during the call has brought its deadline nearer.
    call.aheadMs = Math.max(call.aheadMs ?? 0, this.#options.aheadMs?.() ?? 0);
    this.#check(call, (rule, now) => rule.returned?.(call, end, now));
  }

  #attempt(http: HttpClient, request: HttpRequest, call: ObservedCall): Promise<HttpResponse> {
    const attempt: ObservedAttempt = { origin: request.service, end: undefined };
    call.attempts.push(attempt);
    this.#check(call, (rule, now) => rule.sent?.(call, attempt, now));
    return this.#follow(http, request, attempt);
  }

  /** Sends an attempt or a probe to a replica, and records its outcome. */
  async #follow(http: HttpClient, request: HttpRequest, attempt?: ObservedAttempt): Promise<HttpResponse> {
    const { now, viewOf } = this.#options;
    const { endpoints } = viewOf(request.service);
    endpoints.asked(request.service, now());
    try {
      const answer = await http.send(request);
      if (attempt) Object.assign(attempt, { end: 'answered', status: answer.status });
      endpoints.answered(request.service, { well: answer.status < 500, now: now() });
      return answer;
    } catch (error) {
      const end = request.signal?.aborted ? 'given-up' : endOf(error);
      if (attempt) attempt.end = end;
      const gone = attempt !== undefined && (end === 'refused' || end === 'broken');
      if (end === 'given-up') endpoints.givenUp(request.service, now());
      else endpoints.failed(request.service, { gone, now: now() });
      throw error;
    }
  }

  #check(call: ObservedCall, check: (rule: CallRule, now: number) => string | undefined): void {
    const { caller, now, viewOf, report } = this.#options;
    for (const rule of viewOf(call.service).rules) {
      const detail = this.#broken.has(rule) ? undefined : check(rule, now());
      if (detail === undefined) continue;
      this.#broken.add(rule);
      report({ invariant: rule.invariant, subject: `call ${call.id} from ${caller} to ${call.service}`, detail });
    }
  }
}

function wasNotMade(error: unknown): boolean {
  return error instanceof CodedError && error.code in policyErrors.kinds && error.code !== 'timed-out';
}

function endOf(error: unknown): AttemptEnd {
  if (httpErrors.is(error, 'http-unreachable')) return 'refused';
  return httpErrors.is(error, 'http-interrupted') ? 'broken' : 'silent';
}
