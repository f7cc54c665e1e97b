import type { BreakerState, CalledService } from './status.ts';

/** The metrics of a process that calls services, in Prometheus' text format. In a list, the gateway's come first. */
export interface CallerMetrics {
  caller: string;
  metrics: string;
}

interface Sample {
  metric: string;
  labels: Partial<Record<string, string>>;
  value: number;
}

/**
 * Derives the state of the called services from the balancer metrics of all callers. Replicas are named by their
 * origins.
 */
export function readCalledServices(callers: CallerMetrics[]): CalledService[] {
  const samples = callers.map(({ caller, metrics }) => ({ caller, samples: parseBalancerMetrics(metrics) }));
  const gateway = samples[0]?.samples ?? [];
  const known = samples.flatMap((each) => each.samples);
  return unique(gateway.map(({ labels }) => labels['service'])).map((service) => {
    const ofGateway = gateway.filter(({ labels }) => labels['service'] === service);
    const ofAll = known.filter(({ labels }) => labels['service'] === service);
    return {
      service,
      replicas: unique(ofGateway.map(({ labels }) => labels['endpoint'])).map((endpoint) => ({
        name: endpoint,
        requests: sum(ofGateway, 'requests_total', endpoint),
        inFlight: sum(ofGateway, 'requests_in_flight', endpoint),
        active: ofAll.every(
          ({ metric, labels, value }) => metric !== 'endpoint_active' || labels['endpoint'] !== endpoint || value === 1,
        ),
      })),
      breakers: samples.flatMap((each) =>
        each.samples
          .filter(
            ({ metric, labels, value }) => metric === 'breaker_state' && labels['service'] === service && value === 1,
          )
          .map(({ labels }) => ({ caller: each.caller, state: labels['state'] as BreakerState })),
      ),
      refused: sum(ofGateway, 'refused_total'),
    };
  });
}

function parseBalancerMetrics(text: string): Sample[] {
  return [...text.matchAll(/^balancer_(\w+)\{(.*)\} (\S+)$/gm)].map(([, metric = '', labels = '', value]) => ({
    metric,
    labels: Object.fromEntries([...labels.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, text]) => [name, text])),
    value: Number(value),
  }));
}

function sum(samples: Sample[], metric: string, endpoint?: string): number {
  return samples
    .filter((each) => each.metric === metric && (endpoint === undefined || each.labels['endpoint'] === endpoint))
    .reduce((total, { value }) => total + value, 0);
}

function unique(names: (string | undefined)[]): string[] {
  return [...new Set(names.filter((name) => name !== undefined))];
}
