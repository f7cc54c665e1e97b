import type { Reconciler, ReconcilerOptions } from './reconciler.ts';
import { StatusWriter } from './status-writer.ts';

export const OUT_OF_REACH = 'the operator that leads runs outside the cluster, and does not ask pods (REACH_PODS)';

const CONDITIONS = { health: 'Healthy', failover: 'Active' };

/**
 * Replaces the reconciler of `health` or `failover` when pod IPs cannot be reached from this process, where every pod
 * would seem silent. It changes no pod, and reports that in the condition.
 */
export class OutOfReachReconciler implements Reconciler {
  readonly isSettled = true;
  readonly #name: string;
  readonly #field: keyof typeof CONDITIONS;
  readonly #options: ReconcilerOptions;
  readonly #status: StatusWriter;

  constructor(name: string, field: keyof typeof CONDITIONS, options: ReconcilerOptions) {
    this.#name = name;
    this.#field = field;
    this.#options = options;
    this.#status = new StatusWriter({ ...options, condition: CONDITIONS[field] });
  }

  async reconcile(): Promise<void> {
    const service = this.#options.services.get(this.#name);
    if (!service || service.metadata.deletionTimestamp !== undefined) return;
    const activePod = this.#field === 'failover' ? service.status?.activePod : undefined;
    const message = `Paused: ${OUT_OF_REACH}.`;
    await this.#status.write(
      service,
      service.spec[this.#field] && {
        condition: { status: 'Unknown', reason: 'PodsOutOfReach', message },
        ...(activePod !== undefined && { activePod }),
      },
    );
  }
}
