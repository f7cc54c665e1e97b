import { Counter, Gauge, type Registry } from 'prom-client';
import { isActive } from './eligible.ts';
import { latencyMs } from './latency.ts';
import type { ServiceStatus } from './service-calls.ts';

type Sample = [labels: Record<string, string>, value: number | undefined];

interface Metric {
  name: string;
  help: string;
  labels: string[];
  /** How the values of several callers are combined on a shared metrics page. Default: by addition. */
  aggregator?: 'min' | 'max';
  read(service: string, status: ServiceStatus): Sample[];
}

const breakerStates = ['closed', 'open', 'half-open'] as const;

const counters: Metric[] = [
  {
    name: 'balancer_requests_total',
    help: 'Requests sent to each replica of another service.',
    labels: ['endpoint'],
    read: ofEndpoints(({ requests }) => requests),
  },
  {
    name: 'balancer_refused_total',
    help: 'Requests to another service that were not sent: its breaker is open, or too many are in flight.',
    labels: ['reason'],
    read: (_, { refused }) => Object.entries(refused).map(([reason, value]) => [{ reason }, value]),
  },
  {
    name: 'balancer_repeats_total',
    help: 'Attempts after the first: after a failure (retry), or because the first is slow (hedge).',
    labels: ['reason'],
    read: (_, { repeats }) => Object.entries(repeats).map(([reason, value]) => [{ reason }, value]),
  },
  {
    name: 'balancer_ejections_total',
    help: 'How often a replica of another service was ejected: it failed, or did not answer.',
    labels: [],
    read: (_, { ejections }) => [[{}, ejections]],
  },
  {
    name: 'balancer_breaker_openings_total',
    help: 'How often the circuit breaker of another service opened.',
    labels: [],
    read: (_, { openings }) => [[{}, openings]],
  },
];

const gauges: Metric[] = [
  {
    name: 'balancer_requests_in_flight',
    help: 'Requests that a replica of another service has not answered yet.',
    labels: ['endpoint'],
    read: ofEndpoints(({ inFlight }) => inFlight),
  },
  {
    name: 'balancer_endpoint_active',
    aggregator: 'min',
    help: 'Whether a replica of another service gets requests: 1, or 0 while it is ejected, silent or about to stop.',
    labels: ['endpoint'],
    read: ofEndpoints((endpoint) => (isActive(endpoint) ? 1 : 0)),
  },
  {
    name: 'balancer_endpoint_latency_seconds',
    aggregator: 'max',
    help: 'Recent latency of a replica of another service.',
    labels: ['endpoint'],
    read: ofEndpoints(({ latency }) => {
      const ms = latencyMs(latency);
      return ms === undefined ? undefined : ms / 1_000;
    }),
  },
  {
    name: 'balancer_last_request_timestamp_seconds',
    aggregator: 'max',
    help: 'When the last request was sent to a replica of another service. A replica that has gone stays for two minutes.',
    labels: ['endpoint'],
    read: (_, { lastRequests = {} }) =>
      Object.entries(lastRequests).map(([endpoint, at]) => [{ endpoint }, at / 1_000]),
  },
  {
    name: 'balancer_breaker_state',
    aggregator: 'max',
    help: 'State of the circuit breaker of another service: 1 for the current state.',
    labels: ['state'],
    read: (_, { breaker }) => breakerStates.map((state) => [{ state }, state === breaker ? 1 : 0]),
  },
  {
    name: 'balancer_calls_in_flight',
    help: 'Requests to another service that are in flight.',
    labels: [],
    read: (_, { inFlight }) => [[{}, inFlight]],
  },
  {
    name: 'balancer_calls_limit',
    help: 'Limit of the requests in flight to another service.',
    labels: [],
    read: (_, { limit }) => [[{}, limit]],
  },
  {
    name: 'balancer_retry_budget',
    aggregator: 'min',
    help: 'Retries and hedges that are left in the retry budget.',
    labels: [],
    read: (_, { budget }) => [[{}, budget]],
  },
];

/** The clients that report to each registry. A gateway has one for the services, and one for each upstream. */
const reporting = new WeakMap<Registry, (() => Record<string, ServiceStatus>)[]>();

/** Registers metrics that show how requests are spread over the replicas of other services, and their outcomes. */
export function registerBalancerMetrics(registry: Registry, services: () => Record<string, ServiceStatus>): void {
  const clients = reporting.get(registry) ?? [];
  reporting.set(registry, clients);
  if (clients.push(services) > 1) return;
  const samplesOf = ({ read }: Metric): [Record<string, string>, number][] =>
    clients
      .flatMap((each) => Object.entries(each()))
      .flatMap(([service, status]) =>
        read(service, status).flatMap(([labels, value]): [Record<string, string>, number][] =>
          value === undefined ? [] : [[{ service, ...labels }, value]],
        ),
      );
  const describe = ({ name, help, labels, aggregator }: Metric) => ({
    name,
    help,
    ...(aggregator && { aggregator }),
    labelNames: ['service', ...labels],
    registers: [registry],
  });
  for (const metric of counters)
    new Counter({
      ...describe(metric),
      collect() {
        this.reset();
        for (const [labels, value] of samplesOf(metric)) this.inc(labels, value);
      },
    });
  for (const metric of gauges)
    new Gauge({
      ...describe(metric),
      collect() {
        this.reset();
        for (const [labels, value] of samplesOf(metric)) this.set(labels, value);
      },
    });
}

function ofEndpoints(value: (endpoint: ServiceStatus['endpoints'][number]) => number | undefined): Metric['read'] {
  return (_, { endpoints }) => endpoints.map((endpoint) => [{ endpoint: endpoint.origin }, value(endpoint)]);
}
