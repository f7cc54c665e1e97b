import type { Clock } from '@tradewind/chassis/clock.ts';
import { authorize, encodeCaller } from '@tradewind/chassis/http/caller.ts';
import type { HttpClient, HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { splitTarget } from '@tradewind/chassis/http/router.ts';
import { EMPTY_PAGE_CURSOR, FEED_ROLES, feedPath } from '@tradewind/core/feed/protocol.ts';
import type { PublicRoute } from '@tradewind/core/systems/runtime/manifest.ts';
import { Bulkhead } from '@tradewind/resilience/bulkhead.ts';
import { LogHeads } from './log-heads.ts';
import { releaseAfter } from './requests-in-flight.ts';

/** The most concurrent requests for the log at one gateway, long polls included. */
const MAX_READERS = 500;
const MAX_READERS_OF_CALLER = 100;
/** The most pages that one gateway requests from a service at a time. Further readers queue here. */
const PAGES_AT_A_TIME = 2;
/**
 * After a service fails to serve a page, readers get that failure for this long without the service being asked. A
 * service still takes writes while its log is down, and many failing reads would open its circuit breaker.
 */
const FAILURE_KEPT_MS = 1_000;

export function isLogRoute({ path, service }: PublicRoute): boolean {
  return path === feedPath(service);
}

export interface LogReadersOptions {
  http: HttpClient;
  /** Sends the request of a caller. */
  ask(request: HttpRequest, caller: Caller): Promise<HttpResponse>;
  clock: Clock;
  /** Deadline of each request to a service, in ms. */
  timeoutMs: number;
}

/**
 * Serves requests for the event log separately from all others. A long poll waits here rather than at a service, where
 * it would use up a slot, and make the replica look slow or hung to the balancer.
 */
export class LogReaders {
  readonly #options: LogReadersOptions;
  readonly #heads: LogHeads;
  readonly #bulkheads = new Map<string, Bulkhead>();
  readonly #failures = new Map<string, { answer: HttpResponse; until: number }>();
  /** The requests in flight, each with its caller and the controller that ends its wait. */
  readonly #readers = new Set<{ caller: string | undefined; waiting: AbortController }>();

  constructor(options: LogReadersOptions) {
    this.#options = options;
    this.#heads = new LogHeads(options.http, options.clock);
  }

  /**
   * Reads a page of the log, waiting for events if the request asks for that.
   * @throws Problem `forbidden` · `rate-limited` · `overloaded`, or as `ask`
   */
  async read(request: HttpRequest, caller: Caller): Promise<HttpResponse> {
    authorize(caller, { roles: FEED_ROLES });
    const reader = this.#admit(encodeCaller(caller));
    const leave = () => void this.#readers.delete(reader);
    const answer = await releaseAfter(() => this.#longPoll(request, caller, reader.waiting), leave);
    const headers = Object.entries(answer.headers).filter(([name]) => name !== EMPTY_PAGE_CURSOR);
    return { ...answer, headers: Object.fromEntries(headers) };
  }

  /** Answers every long poll now, with its empty page. */
  interruptWaits(): void {
    for (const { waiting } of this.#readers) waiting.abort();
  }

  #admit(caller: string | undefined) {
    if ([...this.#readers].filter((each) => each.caller === caller).length >= MAX_READERS_OF_CALLER)
      throw new Problem('rate-limited', `A caller may have ${MAX_READERS_OF_CALLER} requests for the log at a time.`);
    if (this.#readers.size >= MAX_READERS)
      throw new Problem('overloaded', `The gateway takes ${MAX_READERS} requests for the log at a time.`);
    const reader = { caller, waiting: new AbortController() };
    this.#readers.add(reader);
    return reader;
  }

  async #longPoll(request: HttpRequest, caller: Caller, waiting: AbortController): Promise<HttpResponse> {
    const { path, query } = splitTarget(request.path);
    const parameters = new URLSearchParams(query);
    let answer = await this.#readPage(request, caller);
    // `wait` needs no validation here: the service has checked it if it answered with a page.
    const waitMs = 1_000 * Number(parameters.get('wait'));
    if (!(waitMs > 0) || request.signal?.aborted) return answer;
    const cancel = this.#options.clock.after(waitMs, () => waiting.abort());
    request.signal?.addEventListener('abort', () => waiting.abort(), { once: true });
    try {
      for (let cursor; (cursor = answer.headers[EMPTY_PAGE_CURSOR]) !== undefined;) {
        await this.#heads.moved(request.service, cursor, waiting.signal);
        if (waiting.signal.aborted) break;
        parameters.set('cursor', cursor);
        answer = await this.#readPage({ ...request, path: `${path}?${parameters}` }, caller);
      }
      return answer;
    } finally {
      cancel();
    }
  }

  #readPage(request: HttpRequest, caller: Caller): Promise<HttpResponse> {
    const { clock, timeoutMs } = this.#options;
    const { service, signal } = request;
    const bulkhead =
      this.#bulkheads.get(service) ?? new Bulkhead({ clock, limit: PAGES_AT_A_TIME, queue: MAX_READERS });
    this.#bulkheads.set(service, bulkhead);
    const deadline = clock.now() + timeoutMs;
    return bulkhead.run(() => this.#askUnlessFailing({ ...request, deadline }, caller), { deadline, signal });
  }

  async #askUnlessFailing(request: HttpRequest, caller: Caller): Promise<HttpResponse> {
    const { ask, clock } = this.#options;
    const failure = this.#failures.get(request.service);
    if (failure && clock.elapsed() < failure.until) return failure.answer;
    const answer = await ask(request, caller);
    if (answer.status === 503 && !answer.rest && request.method === 'GET')
      this.#failures.set(request.service, { answer, until: clock.elapsed() + FAILURE_KEPT_MS });
    return answer;
  }
}
