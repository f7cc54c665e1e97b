import type { Registry } from 'prom-client';

/** A summary of a service's state, for its admin port and `tradewind status`. Sections that do not apply are empty. */
export interface ServiceReport {
  ready: boolean;
  /** Whether this process takes requests. It may be a standby while another process of its service serves. */
  active: boolean;
  /** The dependencies that keep the service from being ready. */
  missing: MissingPart[];
  /** Open connections to databases and brokers, and callers that wait for one. */
  connections: { server: string; busy: number; idle: number; waiting: number }[];
  /** The other services that this one calls, with the state of their breakers and replicas. */
  calls: { service: string; breaker: string; replicas: number; ejected: string[] }[];
  /** Consumer groups of the log, and work queues. `partitions`: those that this process reads. */
  consumers: { name: string; behind: number; parked: number; partitions?: number }[];
  /** Messages that are stored and not published yet. `leads`: whether this process publishes them. */
  outbox: { lane: string; rows: number; oldestSeconds: number; leads?: boolean }[];
  /** The workers with calls that should have returned by now. */
  overdue: { worker: string; calls: number }[];
}

export interface MissingPart {
  reason: string;
  /** Since when the dependency has been missing, in RFC 3339 format. */
  since: string;
}

type Labels = Partial<Record<string, string | number>>;

/** Returns the samples of one of a service's metrics, by the metric's name. */
type Samples = (metric: string) => { labels: Labels; value: number }[];

/**
 * Builds the report from the service's metrics, so that it agrees with the dashboards. Figures from a server that does
 * not answer are left out.
 */
export async function readServiceReport(registry: Registry, missing: MissingPart[]): Promise<ServiceReport> {
  const metrics = new Map((await registry.getMetricsAsJSON()).map(({ name, values }) => [name, values]));
  const samples: Samples = (metric) => metrics.get(metric) ?? [];
  return {
    ready: missing.length === 0,
    active: samples('service_active').every(({ value }) => value === 1),
    missing,
    connections: groupBy(samples('server_connections'), 'server').map(([server, each]) => ({
      server,
      busy: sumOf(each, { state: 'busy' }),
      idle: sumOf(each, { state: 'idle' }),
      waiting: sumOf(samples('server_connections_awaited'), { server }),
    })),
    calls: describeCalls(samples),
    consumers: [...describeGroups(samples), ...describeQueues(samples)],
    overdue: samples('worker_calls_overdue').flatMap(({ labels, value: calls }) =>
      calls > 0 ? [{ worker: String(labels['worker']), calls }] : [],
    ),
    outbox: samples('outbox_rows').map(({ labels: { lane }, value }) => {
      const leader = samples('outbox_leader').find(({ labels }) => labels['lane'] === lane);
      return {
        lane: String(lane),
        rows: value,
        oldestSeconds: sumOf(samples('outbox_oldest_seconds'), { lane }),
        ...(leader && { leads: leader.value === 1 }),
      };
    }),
  };
}

function describeCalls(samples: Samples): ServiceReport['calls'] {
  return groupBy(samples('balancer_breaker_state'), 'service').map(([service, states]) => {
    const replicas = samples('balancer_endpoint_active').filter(({ labels }) => labels['service'] === service);
    return {
      service,
      breaker: String(states.find(({ value }) => value === 1)?.labels['state'] ?? 'closed'),
      replicas: replicas.length,
      ejected: replicas.filter(({ value }) => value === 0).map(({ labels }) => String(labels['endpoint'])),
    };
  });
}

function describeGroups(samples: Samples): ServiceReport['consumers'] {
  const groups = groupBy([...samples('log_consumer_lag'), ...samples('parked_records')], 'group');
  return groups.map(([group]) => ({
    name: group,
    behind: sumOf(samples('log_consumer_lag'), { group }),
    parked: sumOf(samples('parked_records'), { group }),
    partitions: sumOf(samples('log_partitions_assigned'), { group }),
  }));
}

function describeQueues(samples: Samples): ServiceReport['consumers'] {
  return groupBy(samples('tasks_messages'), 'queue').map(([name, states]) => {
    const dead = sumOf(states, { state: 'dead' });
    return {
      name,
      behind: sumOf(states, {}) - dead + sumOf(samples('worker_commands'), { worker: name }),
      parked: dead,
    };
  });
}

function groupBy(samples: ReturnType<Samples>, label: string): [string, ReturnType<Samples>][] {
  return [...Map.groupBy(samples, ({ labels }) => String(labels[label]))];
}

/** Sums the samples that have these labels. */
function sumOf(samples: ReturnType<Samples>, wanted: Labels): number {
  return samples
    .filter(({ labels }) => Object.entries(wanted).every(([name, value]) => labels[name] === value))
    .reduce((sum, { value }) => sum + value, 0);
}
