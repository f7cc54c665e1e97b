import { deletePod } from '../kubernetes/pods.ts';
import type { Reconciler, ReconcilerOptions } from '../reconcile/reconciler.ts';
import { isDue } from './taken-out.ts';

/**
 * Deletes taken-out pods (unhealthy ones that were detached from their Deployment) once their retention ends, even if
 * their ResilientService is gone.
 */
export class Cleaner implements Reconciler {
  readonly #options: Pick<ReconcilerOptions, 'api' | 'pods' | 'clock' | 'logger'>;

  constructor(options: Pick<ReconcilerOptions, 'api' | 'pods' | 'clock' | 'logger'>) {
    this.#options = options;
  }

  async reconcile(stopped: AbortSignal): Promise<void> {
    const { api, pods, clock, logger } = this.#options;
    for (const pod of pods.values().filter((each) => isDue(each, clock.now()))) {
      if (stopped.aborted) return;
      await deletePod(api, pod);
      logger.info({ pod: pod.metadata.name }, 'deleted a pod that was taken out');
    }
  }
}
