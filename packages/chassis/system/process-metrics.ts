import { monitorEventLoopDelay, type Histogram } from 'node:perf_hooks';
import { collectDefaultMetrics, Gauge, type Registry } from 'prom-client';

/** Sampling more often would be most of an idle process's CPU. */
const EVENT_LOOP_SAMPLE_MS = 100;
/** prom-client's own sampling cannot be turned off, so it is made this rare. */
const UNUSED_SAMPLE_MS = 3_600_000;

/** The figures of the event loop's delay, in nanoseconds, by the part of their names that prom-client gives them. */
const DELAYS: Record<string, (samples: Histogram) => number> = {
  min: (samples) => samples.min,
  max: (samples) => samples.max,
  mean: (samples) => samples.mean,
  p50: (samples) => samples.percentile(50),
  p90: (samples) => samples.percentile(90),
  p99: (samples) => samples.percentile(99),
};

/**
 * Registers prom-client's metrics of a Node.js process. Its gauges of the event loop's delay include the time between two
 * samples, so an idle process would seem to lag by that much. The gauges here have the same names, and leave that time out.
 */
export function collectProcessMetrics(metrics: Registry, sampleMs = EVENT_LOOP_SAMPLE_MS): void {
  collectDefaultMetrics({ register: metrics, eventLoopMonitoringPrecision: UNUSED_SAMPLE_MS });
  const replace = (figure: string, nanoseconds: (samples: Histogram) => number) => {
    const name = `nodejs_eventloop_lag_${figure}_seconds`;
    metrics.removeSingleMetric(name);
    new Gauge({
      name,
      help: `The event loop's delay since the previous scrape: ${figure}.`,
      registers: [metrics],
      collect() {
        this.set(samples.count > 0 ? Math.max(0, nanoseconds(samples)) / 1e9 : 0);
        // All gauges of a scrape are collected before the next microtask.
        queueMicrotask(() => samples.reset());
      },
    });
  };
  const samples = monitorEventLoopDelay({ resolution: sampleMs });
  samples.enable();
  for (const [figure, read] of Object.entries(DELAYS)) replace(figure, (each) => read(each) - sampleMs * 1e6);
  replace('stddev', (each) => each.stddev);
}
