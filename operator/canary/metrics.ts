import { Gauge, type Registry } from 'prom-client';
import { ratioOf } from './analysis.ts';
import type { ReleaseReport } from './canary-status.ts';

/** Registers gauges for the latest release of each Deployment that has a canary. */
export function registerCanaryMetrics(metrics: Registry, releases: () => ReleaseReport[]): void {
  new Gauge({
    name: 'canary_phase',
    help: 'Is 1 for the reason of the condition Released. `why` has its message if that condition is false.',
    labelNames: ['deployment', 'phase', 'why'],
    registers: [metrics],
    collect() {
      this.reset();
      for (const { deployment, condition } of releases())
        this.set(
          { deployment, phase: condition.reason, why: condition.status === 'False' ? condition.message : '' },
          1,
        );
    },
  });
  new Gauge({
    name: 'canary_failure_ratio',
    help: 'The share of the work that went wrong in the canary and in the stable pods, during the latest analysis.',
    labelNames: ['deployment', 'metric', 'side'],
    registers: [metrics],
    collect() {
      this.reset();
      for (const { deployment, comparisons } of releases())
        for (const each of comparisons)
          for (const side of ['canary', 'stable'] as const)
            this.set({ deployment, metric: each.metric, side }, ratioOf(each[side]));
    },
  });
}
