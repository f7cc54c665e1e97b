import type { HttpClient, HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { httpErrors } from '@tradewind/chassis/http/client.ts';
import { traceRequests } from '@tradewind/chassis/http/spans.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { noReplica } from './attempts.ts';
import { Balancer } from './balancer.ts';
import type { Endpoint, EndpointStatus } from './endpoint.ts';
import { registerBalancerMetrics } from './metrics.ts';
import { Prober } from './prober.ts';
import { ServiceCalls, type InFlightLimit, type ServiceStatus } from './service-calls.ts';
import { createStrategy } from './strategies/create.ts';
import type { StrategyName } from './strategies/strategy.ts';

export interface ServicesClientOptions extends Omit<ServiceRuntime, 'metrics'> {
  /** Returns a service's current endpoints; undefined for an unknown service. */
  endpointsOf(service: string): readonly Endpoint[] | undefined;
  /** The balancing strategy. Default `round-robin`. */
  strategy?: StrategyName | undefined;
  /** The limit on concurrent requests to one service. Default: no limit. */
  maxInFlight?: InFlightLimit | undefined;
  /** With `unreachable`, the breaker counts only the calls that reached no replica. */
  breaksOn?: 'unreachable' | undefined;
  metrics?: ServiceRuntime['metrics'];
}

/** Clients that send to one endpoint: the `service` of their requests is an origin. */
export interface EndpointClients {
  http: HttpClient;
  /** A client with separate connections, so that a probe does not wait for one that requests have in use. */
  probes: HttpClient;
  /** Gives `http` a LightSignal, which is far cheaper than Node's own but not accepted by `fetch`. Default false. */
  lightSignals?: boolean;
}

export interface ServicesClient extends HttpClient {
  /** Returns the state of each endpoint, by service. */
  endpoints(): Record<string, readonly EndpointStatus[]>;
  /** Returns the state of each service: its endpoints, and the outcomes of its calls. */
  services(): Record<string, ServiceStatus>;
  close(): Promise<void>;
}

/**
 * Creates an HTTP client that calls services by name, balanced over their endpoints and kept within limits. `close`
 * ends the probes.
 */
export function createServicesClient({
  http,
  probes,
  endpointsOf,
  metrics,
  tracer,
  ...options
}: ServicesClientOptions & EndpointClients): ServicesClient & Pick<Balancer, 'observeHangUp'> {
  const traced = tracer ? traceRequests(http, tracer) : http;
  const peers = new Map<string, Peer>();
  const peerOf = (service: string): Peer | undefined => {
    const endpoints = endpointsOf(service);
    if (!endpoints) return undefined;
    const known = peers.get(service);
    if (known) return known.update(endpoints);
    const peer = new Peer(service, endpoints, {
      ...options,
      http: traced,
      probes,
      refresh: () => void peerOf(service),
    });
    peers.set(service, peer);
    return peer;
  };
  const services = (): Record<string, ServiceStatus> =>
    Object.fromEntries(
      [...peers.keys()].flatMap((service) => {
        const peer = peerOf(service);
        return peer ? [[service, peer.status]] : [];
      }),
    );
  if (metrics) registerBalancerMetrics(metrics, services);
  return {
    send(request) {
      try {
        const peer = peerOf(request.service);
        if (!peer) throw httpErrors.error('http-unreachable', `nobody knows where ${request.service} listens`);
        return peer.send(request);
      } catch (error) {
        return Promise.reject(error as Error);
      }
    },
    endpoints: () =>
      Object.fromEntries(Object.entries(services()).map(([service, status]) => [service, status.endpoints])),
    services,
    observeHangUp(origin) {
      for (const peer of peers.values()) peer.observeHangUp(origin);
    },
    async close() {
      await Promise.all([...peers.values()].map((peer) => peer.close()));
    },
  };
}

type PeerOptions = Omit<ServicesClientOptions, 'endpointsOf' | 'metrics' | 'tracer'> &
  EndpointClients & { refresh(): void };

/** The balancer, prober and call policies for one called service. */
class Peer {
  readonly #calls: ServiceCalls;
  readonly #balancer: Balancer;
  readonly #options: PeerOptions;
  #endpoints: readonly Endpoint[];
  #ejections = 0;
  #openings = 0;
  /** The prober. A single endpoint is not probed, since there is no alternative to it. */
  #prober: Prober | undefined;

  constructor(service: string, endpoints: readonly Endpoint[], options: PeerOptions) {
    const { http, strategy = 'round-robin', clock, random, logger, maxInFlight, lightSignals } = options;
    this.#options = options;
    this.#endpoints = endpoints;
    this.#balancer = new Balancer({
      endpoints,
      strategy: createStrategy(strategy, random),
      clock,
      onProbeWanted: (origin) => {
        this.#prober?.ask(origin);
        this.#prober?.resume();
      },
      onChange: ({ origin, health }) => {
        this.#prober?.resume();
        if (health.status === 'ejected') {
          this.#ejections += 1;
          logger.warn({ service, origin, cause: health.cause }, 'a replica gets no requests');
        } else logger.info({ service, origin }, 'a replica gets requests again');
      },
    });
    this.#calls = new ServiceCalls({
      http,
      balancer: this.#balancer,
      clock,
      random,
      maxInFlight,
      breaksOn: options.breaksOn,
      lightSignals,
      onBreaker: (status) => {
        if (status === 'open') this.#openings += 1;
        logger.warn({ service, breaker: status }, 'the circuit breaker of a service changed');
      },
    });
    this.#startProber();
  }

  send(request: HttpRequest): Promise<HttpResponse> {
    // This rejection bypasses the breaker, which stays closed, so the first replica found gets requests at once.
    if (this.#endpoints.length === 0) return Promise.reject(noReplica(request.service));
    this.#prober?.noteCall(request.path);
    return this.#calls.send(request);
  }

  get status(): ServiceStatus {
    const { clock } = this.#options;
    const toEpoch = ([origin, at]: [string, number]) =>
      [origin, Math.round(clock.now() - clock.elapsed() + at)] as const;
    return {
      endpoints: this.#balancer.endpoints,
      lastRequests: Object.fromEntries([...this.#balancer.lastRequests].map(toEpoch)),
      ejections: this.#ejections,
      openings: this.#openings,
      ...this.#calls.status,
    };
  }

  observeHangUp(origin: string): void {
    this.#balancer.observeHangUp(origin);
  }

  update(endpoints: readonly Endpoint[]): this {
    if (endpoints === this.#endpoints) return this;
    this.#endpoints = endpoints;
    this.#balancer.update(endpoints);
    this.#startProber();
    return this;
  }

  async close(): Promise<void> {
    await this.#prober?.stop();
  }

  #startProber(): void {
    const { probes, clock, random, refresh } = this.#options;
    if (this.#endpoints.length > 1)
      this.#prober ??= new Prober(this.#balancer, { http: probes, clock, random, refresh });
  }
}
