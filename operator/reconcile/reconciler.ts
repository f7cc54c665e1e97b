import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { ApiServer } from '../kubernetes/api-server.ts';
import type { Deployment, HorizontalPodAutoscaler, Pod } from '../kubernetes/objects.ts';
import type { WatchedCollection } from '../kubernetes/watched-collection.ts';
import type { ResilientService } from '../resource/resilient-service.ts';
import type { ReconcileMetrics } from './metrics.ts';

/** Brings one aspect of a resource to its desired state: the number of replicas, pod health, or the active pod. */
export interface Reconciler {
  /**
   * Observes the current state, plans the changes, and applies them.
   * @param stopped aborted when the reconciler must stop making changes
   * @throws when the API server refuses or does not answer
   */
  reconcile(stopped: AbortSignal): Promise<void>;
  /**
   * Whether the last reconcile left nothing to do until something changes that wakes the loop. A settled reconciler is
   * run only rarely in between.
   */
  readonly isSettled?: boolean;
  close?(): Promise<void>;
}

/** The watch caches of the namespace. */
export interface Surroundings {
  services: WatchedCollection<ResilientService>;
  deployments: WatchedCollection<Deployment>;
  pods: WatchedCollection<Pod>;
  autoscalers: WatchedCollection<HorizontalPodAutoscaler>;
}

export interface ReconcilerOptions extends Surroundings {
  api: ApiServer;
  namespace: string;
  clock: Clock;
  logger: Logger;
  work: ReconcileMetrics;
  /** Triggers all reconcilers of the resource at once. */
  wake(): void;
}
