import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { ApiServer } from '../kubernetes/api-server.ts';
import { API_GROUP, API_VERSION, KIND, type ResilientService } from '../resource/resilient-service.ts';
import type { ReconcileMetrics } from './metrics.ts';

interface EventOptions {
  api: ApiServer;
  namespace: string;
  clock: Clock;
  logger: Logger;
  work: ReconcileMetrics;
}
interface Happening {
  type?: 'Normal' | 'Warning';
  reason: string;
  message: string;
}

/** Writes an Event on a resource, for `kubectl describe`, and counts it. A failure to write it does not fail the reconcile. */
export async function writeEvent(
  { metadata: { name, uid }, spec }: ResilientService,
  { type = 'Normal', reason, message }: Happening,
  { api, namespace, clock, logger, work }: EventOptions,
): Promise<void> {
  const at = new Date(clock.now());
  work.noteEvent(spec.deployment, reason, at.getTime());
  const body = {
    metadata: { generateName: `${name}.`, namespace },
    involvedObject: { apiVersion: `${API_GROUP}/${API_VERSION}`, kind: KIND, name, namespace, uid },
    type,
    reason,
    message,
    source: { component: 'tradewind-operator' },
    firstTimestamp: at,
    lastTimestamp: at,
    count: 1,
  };
  await api.core.createNamespacedEvent({ namespace, body }).catch((error: unknown) => {
    logger.warn({ reason: errorMessage(error) }, 'no Event written');
  });
}
