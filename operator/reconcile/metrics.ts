import { Counter, Gauge, Histogram, type Registry } from 'prom-client';

export type ReconcilerKind = 'scaling' | 'health' | 'failover' | 'canary' | 'cleaning';

const KINDS: ReconcilerKind[] = ['scaling', 'health', 'failover', 'canary', 'cleaning'];

/** Counts the work of the reconcilers, and notes what they have done. */
export class ReconcileMetrics {
  readonly #reconciles: Counter;
  readonly #durations: Histogram;
  readonly #events: Counter;
  readonly #lastEvents: Gauge;

  constructor(registry: Registry) {
    const registers = [registry];
    this.#reconciles = new Counter({
      name: 'operator_reconciles_total',
      help: 'Reconciles of each kind, by their result: success or error.',
      labelNames: ['reconciler', 'result'],
      registers,
    });
    this.#durations = new Histogram({
      name: 'operator_reconcile_duration_seconds',
      help: 'Duration of a reconcile.',
      labelNames: ['reconciler'],
      buckets: [0.001, 0.01, 0.05, 0.25, 1, 5, 30],
      registers,
    });
    this.#events = new Counter({
      name: 'operator_events_total',
      help: 'What the operator has done to a Deployment, by the reason of its Event. `Activated` counts the takeovers.',
      labelNames: ['deployment', 'reason'],
      registers,
    });
    this.#lastEvents = new Gauge({
      name: 'operator_last_event_timestamp_seconds',
      help: 'When the operator last did that.',
      labelNames: ['deployment', 'reason'],
      registers,
    });
    // A rate misses the first error of a series that begins at 1.
    for (const reconciler of KINDS)
      for (const result of ['success', 'error']) this.#reconciles.inc({ reconciler, result }, 0);
  }

  noteReconcile(reconciler: ReconcilerKind, result: 'success' | 'error', tookMs: number): void {
    this.#reconciles.inc({ reconciler, result });
    this.#durations.observe({ reconciler }, tookMs / 1_000);
  }

  noteEvent(deployment: string, reason: string, at: number): void {
    this.#events.inc({ deployment, reason });
    this.#lastEvents.set({ deployment, reason }, at / 1_000);
  }
}
