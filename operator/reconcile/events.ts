import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { ApiServer } from '../kubernetes/api-server.ts';
import { API_GROUP, API_VERSION, KIND, type ResilientService } from '../resource/resilient-service.ts';

interface EventOptions {
  api: ApiServer;
  namespace: string;
  clock: Clock;
  logger: Logger;
}
interface Happening {
  type?: 'Normal' | 'Warning';
  reason: string;
  message: string;
}

/** Writes an Event on a resource, for `kubectl describe`. A failure to write it does not fail the reconcile. */
export async function writeEvent(
  { metadata: { name, uid } }: ResilientService,
  { type = 'Normal', reason, message }: Happening,
  { api, namespace, clock, logger }: EventOptions,
): Promise<void> {
  const at = new Date(clock.now());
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
