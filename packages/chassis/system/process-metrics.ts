import { collectDefaultMetrics, Gauge, Registry } from 'prom-client';

/** How often the event loop's delay is sampled. To wake for the library's default costs an idle service a third of its CPU. */
const SAMPLE_MS = 100;
const DEFAULT_SAMPLE_MS = 10;
/** These gauges hold the time from one sample to the next, so the interval is part of their values. */
const WITH_INTERVAL = /^nodejs_eventloop_lag_(min|max|mean|p\d+)_seconds$/;

/** Registers prom-client's metrics of a Node.js process. An idle event loop shows 10 ms, as dashboards and alerts expect. */
export function registerProcessMetrics(metrics: Registry): void {
  const defaults = new Registry();
  collectDefaultMetrics({ register: defaults, eventLoopMonitoringPrecision: SAMPLE_MS });
  for (const { name, help } of defaults.getMetricsAsArray()) {
    const metric = defaults.getSingleMetric(name);
    if (!metric) continue;
    if (!WITH_INTERVAL.test(name)) metrics.registerMetric(metric);
    else
      new Gauge({
        name,
        help,
        registers: [metrics],
        async collect() {
          const [sampled] = (await metric.get()).values;
          this.set(Math.max(0, (sampled?.value ?? 0) - (SAMPLE_MS - DEFAULT_SAMPLE_MS) / 1_000));
        },
      });
  }
}
