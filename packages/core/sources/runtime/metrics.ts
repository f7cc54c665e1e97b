import { Gauge, type Registry } from 'prom-client';

const GAUGES = {
  subscribed: {
    name: 'source_subscribed',
    help: 'Whether a source has reached its topic since the start of this process: 1 or 0.',
  },
  gap: {
    name: 'source_gap_timestamp_seconds',
    help: 'When a source last found that it may have missed records, or 0.',
  },
};

/** Returns one source's series of a gauge that all sources of a service share. */
export function sourceGauge(metrics: Registry, kind: keyof typeof GAUGES, group: string): Gauge.Internal<string> {
  const known = metrics.getSingleMetric(GAUGES[kind].name) as Gauge | undefined;
  return (known ?? new Gauge({ ...GAUGES[kind], labelNames: ['group'], registers: [metrics] })).labels(group);
}

type Probe = () => Promise<boolean | undefined>;
const probesOf = new WeakMap<Registry, Map<string, Probe>>();

/** Asks at each scrape whether a source reaches its topic. The lag cannot tell, since it is absent during an outage. */
export function measureReach(metrics: Registry, group: string, probe: Probe): void {
  const probes = probesOf.get(metrics) ?? new Map<string, Probe>();
  probesOf.set(metrics, probes.set(group, probe));
  if (metrics.getSingleMetric('source_reachable')) return;
  new Gauge({
    name: 'source_reachable',
    help: 'Whether a source reaches its topic now: 1 or 0.',
    labelNames: ['group'],
    registers: [metrics],
    async collect() {
      await Promise.all([...probes].map(async ([group, ask]) => this.set({ group }, (await ask()) ? 1 : 0)));
    },
  });
}
