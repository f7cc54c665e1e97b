import { CodedError } from '@tradewind/messages/errors.ts';
import type { Service } from '../service.ts';
import type { Handler, RawResponse } from './raw.ts';
import { jsonResponse } from './json-response.ts';

export interface Health extends Pick<Service, 'unreadyReasons' | 'readinessDetails'> {
  /** What only a restart cures. Without it, a process that answers is live. */
  stuckReasons?(): string[];
}

/** Adds `/health/live` and `/health/ready` (200, or 503 with the reasons) in front of a handler. */
export function withHealth(handler: Handler, service: Health): Handler {
  return async (request) => {
    const reading = request.method === 'GET' || request.method === 'HEAD';
    if (reading && request.path === '/health/live') return describeLiveness(service);
    if (!reading || request.path !== '/health/ready') return handler(request);
    const reasons = await findUnreadyReasons(() => service.unreadyReasons());
    const more = await service.readinessDetails?.();
    return reasons.length
      ? jsonResponse(503, { status: 'unready', reasons, ...more })
      : jsonResponse(200, { status: 'ready', ...more });
  };
}

function describeLiveness(service: Health): RawResponse {
  const reasons = service.stuckReasons?.() ?? [];
  return reasons.length ? jsonResponse(503, { status: 'stuck', reasons }) : jsonResponse(200, { status: 'live' });
}

async function findUnreadyReasons(unready: Service['unreadyReasons']): Promise<string[]> {
  try {
    return await unready();
  } catch (error) {
    return [error instanceof CodedError ? error.code : 'internal'];
  }
}
