import type { Clock } from '@tradewind/chassis/clock.ts';
import { httpErrors, type HttpClient, type HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { Balancer } from './balancer.ts';
import { isActive } from './eligible.ts';
import type { EndpointStatus } from './endpoint.ts';
import { readReadiness } from './readiness.ts';

export interface ProberOptions {
  http: HttpClient;
  clock: Clock;
  random: Random;
  /** The interval between two probes of an endpoint that is in use, in ms, give or take a fifth. Default 250. */
  intervalMs?: number;
  /** The timeout of a probe, in ms. Default 500. */
  timeoutMs?: number;
  /** Brings the balancer's endpoints up to date before each interval, since an unused service has no call that does. */
  refresh?(): void;
}

const PATH = '/health/ready';
/** An endpoint that has not answered a probe within this time, while others did, gets no requests until it does. */
const SILENT_MS = 200;
/** The minimum interval between two probes of an endpoint, however often its health is in doubt. */
const MIN_INTERVAL_MS = 50;
/** A healthy service that got no call for this many intervals counts as unused, and is probed once in as many. */
const UNUSED_INTERVALS = 40;

/** Probes the readiness of a service's endpoints, periodically and at once when one's health is in doubt. */
export class Prober implements Stoppable {
  readonly #balancer: Balancer;
  readonly #options: Required<ProberOptions>;
  readonly #stopping = new AbortController();
  /** When the last probe of an endpoint began. */
  readonly #asked = new Map<string, number>();
  readonly #asking = new Set<string>();
  /** The intervals since the service was last called, had a request in flight, or had an endpoint that was not well. */
  #quietIntervals = 0;
  /** Ends the pause before the next interval. */
  #pause = new AbortController();
  readonly #running: Promise<void>;

  constructor(balancer: Balancer, options: ProberOptions) {
    this.#balancer = balancer;
    this.#options = { intervalMs: 250, timeoutMs: 500, refresh: () => undefined, ...options };
    this.#running = this.#run();
  }

  stop(): Promise<void> {
    this.#stopping.abort();
    this.#pause.abort();
    return this.#running;
  }

  /**
   * Records that the service is in use. The first call to an unused service has its endpoints probed at once. A
   * readiness check does not count, since a gateway makes one when a load balancer probes it.
   */
  noteCall(path: string): void {
    if (path !== PATH) this.resume();
  }

  /**
   * Probes an endpoint. A failed probe is repeated at once, so that the endpoint is soon either found healthy or
   * ejected.
   */
  ask(origin: string): void {
    const now = this.#options.clock.elapsed();
    if (this.#asking.has(origin) || now - (this.#asked.get(origin) ?? -Infinity) < MIN_INTERVAL_MS) return;
    this.#asked.set(origin, now);
    this.#asking.add(origin);
    void this.#probe(origin).finally(() => {
      this.#asking.delete(origin);
      if (!this.#stopping.signal.aborted && this.#isInDoubt(origin)) {
        this.#asked.delete(origin);
        this.ask(origin);
      }
    });
  }

  async #run(): Promise<void> {
    const { clock, random, intervalMs } = this.#options;
    while (!this.#stopping.signal.aborted) {
      const { endpoints } = this.#balancer;
      if (endpoints.length > 1 && this.#beginInterval()) for (const { origin } of this.#choose()) this.ask(origin);
      for (const origin of this.#asked.keys())
        if (!endpoints.some((endpoint) => endpoint.origin === origin)) this.#asked.delete(origin);
      const intervals = this.#isUnused ? UNUSED_INTERVALS : 1;
      await clock.sleep(intervals * intervalMs * (0.8 + 0.4 * random.next()), this.#pause.signal);
      this.#options.refresh();
    }
  }

  /**
   * Starts the next probe interval. While no request depends on the endpoints, they are probed in every second one: at
   * a low rate of calls, the probes would otherwise cost many times more than the calls.
   * @returns whether the endpoints are probed in it
   */
  #beginInterval(): boolean {
    const isQuiet = this.#balancer.endpoints.every((each) => isActive(each) && each.inFlight === 0);
    const before = isQuiet ? this.#quietIntervals : 0;
    this.#quietIntervals = before + 1;
    return before % 2 === 0 || this.#isUnused;
  }

  /**
   * Chooses the endpoints to probe. A healthy standby is probed only once in `UNUSED_INTERVALS` intervals, as long as
   * two endpoints serve and all those answer. Otherwise it may be needed, to take over or to prove that others hang.
   */
  #choose(): readonly EndpointStatus[] {
    const { clock, intervalMs } = this.#options;
    const { endpoints } = this.#balancer;
    const serving = endpoints.filter(({ tier }) => tier === 0);
    if (serving.length < 2 || serving.some((each) => !isActive(each) || this.#asking.has(each.origin)))
      return endpoints;
    const staleBefore = clock.elapsed() - UNUSED_INTERVALS * intervalMs;
    const isStale = ({ origin }: EndpointStatus) => (this.#asked.get(origin) ?? -Infinity) < staleBefore;
    return endpoints.filter((each) => each.tier === 0 || !isActive(each) || isStale(each));
  }

  get #isUnused(): boolean {
    return this.#quietIntervals > UNUSED_INTERVALS;
  }

  /** Returns to the usual interval, at once if the service was unused. */
  resume(): void {
    const wasUnused = this.#isUnused;
    this.#quietIntervals = 0;
    if (!wasUnused || this.#stopping.signal.aborted) return;
    this.#pause.abort();
    this.#pause = new AbortController();
  }

  #isInDoubt(origin: string): boolean {
    const health = this.#balancer.endpoints.find((endpoint) => endpoint.origin === origin)?.health;
    return health?.status === 'active' && health.failedProbes > 0;
  }

  async #probe(origin: string): Promise<void> {
    const { http, clock, timeoutMs } = this.#options;
    const begun = clock.elapsed();
    this.#balancer.noteProbe(origin);
    const cancel = clock.after(SILENT_MS, () => this.#balancer.observeSilence(origin, begun, false));
    const request = { service: origin, method: 'GET', path: PATH, headers: {} };
    const answer = http.send({ ...request, deadline: clock.now() + timeoutMs }).finally(cancel);
    await answer.then(
      (response) => this.#take(origin, response),
      (error: unknown) => {
        // If the timeout fired late, this process itself stalled, and the answer may be waiting unread.
        const late = clock.elapsed() - begun > 1.2 * timeoutMs;
        if (this.#stopping.signal.aborted || late) return;
        if (httpErrors.is(error, 'http-timeout')) this.#balancer.observeSilence(origin, begun, true);
        else this.#balancer.observe(origin, httpErrors.is(error, 'http-unreachable') ? 'unreachable' : 'probe-failed');
      },
    );
  }

  #take(origin: string, answer: HttpResponse): void {
    const { event, load } = readReadiness(answer);
    this.#balancer.report(origin, load);
    this.#balancer.observe(origin, event);
  }
}
