import { CodedError } from '@tradewind/messages/errors.ts';
import type { Service } from '../service.ts';
import type { Handler, RawResponse } from './raw.ts';
import { jsonResponse } from './json-response.ts';

export interface Health extends Pick<Service, 'unreadyReasons' | 'readinessDetails'> {
  /** Returns the failures that only a restart fixes. Without this method, a process that answers is live. */
  stuckReasons?(): string[];
  /** Resolves when the start or an outage is over, or after this time. A readiness probe with `Prefer: wait=SECONDS` waits for that. */
  untilStarted?(withinMs: number): Promise<void>;
  /** Whether a kubelet is told that the process is ready, whatever others are told. */
  staysReady?(): Promise<boolean>;
}

const LIVE = '/health/live';
const READY = '/health/ready';
const WAIT = /^wait=(\d)$/;
/** A kubelet reads only the status. For the details, a gateway would call each service every few seconds. */
const KUBELET = /^kube-probe\//;

/** Adds `/health/live` and `/health/ready` (200, or 503 with the reasons) in front of a handler. */
export function withHealth(handler: Handler, service: Health): Handler {
  const describe = async ({ path, headers }: Parameters<Handler>[0]): Promise<RawResponse> => {
    if (path === LIVE) return describeLiveness(service);
    const isKubelet = KUBELET.test(String(headers['user-agent']));
    if (isKubelet && (await service.staysReady?.())) return jsonResponse(200, { status: 'ready' });
    await waitIfAsked(service, headers);
    const reasons = await findUnreadyReasons(() => service.unreadyReasons());
    const more = isKubelet ? {} : await service.readinessDetails?.(headers['authorization']);
    return reasons.length
      ? jsonResponse(503, { status: 'unready', reasons, ...more })
      : jsonResponse(200, { status: 'ready', ...more });
  };
  return (request) => {
    const { method, path } = request;
    const isProbe = (path === LIVE || path === READY) && (method === 'GET' || method === 'HEAD');
    return isProbe ? describe(request) : handler(request);
  };
}

async function waitIfAsked(service: Health, headers: Record<string, string>): Promise<void> {
  const [, seconds] = WAIT.exec(String(headers['prefer'])) ?? [];
  if (seconds) await service.untilStarted?.(1_000 * Number(seconds));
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
