import { Gauge, type Registry } from 'prom-client';

/** A pod of a Deployment with `spec.failover`. */
export interface PodRole {
  deployment: string;
  pod: string;
  isActive: boolean;
}

/** Registers a gauge for the roles of pods. Its label is `process`, since Prometheus gives `pod` to the operator's own. */
export function registerFailoverMetrics(metrics: Registry, roles: () => PodRole[]): void {
  new Gauge({
    name: 'failover_active',
    help: 'Whether a pod has the active role: 1, or 0 while it stands by.',
    labelNames: ['deployment', 'process'],
    registers: [metrics],
    collect() {
      this.reset();
      for (const { deployment, pod, isActive } of roles()) this.set({ deployment, process: pod }, Number(isActive));
    },
  });
}
