import type { Clock } from '@tradewind/chassis/clock.ts';
import { readDeadline } from '@tradewind/chassis/http/invoke.ts';
import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import type { Handler, RawResponse } from '@tradewind/chassis/http/raw.ts';
import { AdaptiveLimit } from '@tradewind/resilience/adaptive-limit.ts';
import type { Outcome } from '@tradewind/resilience/policy.ts';

/**
 * The bounds of a service's adaptive concurrency limit. The limit starts at the number of requests that one gateway
 * lets through. It has a high floor, since reads that wait for a write to appear are slow even without load.
 */
const LIMITS = { initialLimit: 1_000, minLimit: 200, queue: 1_000 };
const DEFAULT_TIMEOUT_MS = 10_000;

export interface LimitedHandler {
  handler: Handler;
  /** Returns the current load, which callers read so that they ease off before requests are refused. */
  load(): { inFlight: number; limit: number };
}

/**
 * Wraps a service's handler so that under overload some requests are refused at once, reads first, and the rest stay
 * fast.
 */
export function limitLoad(handler: Handler, clock: Clock, limits = LIMITS): LimitedHandler {
  const limit = new AdaptiveLimit({ clock, ...limits, isFailure: isServerError });
  return {
    load: () => ({ inFlight: limit.state.inFlight, limit: limit.state.limit }),
    async handler(request) {
      const { method, headers, signal } = request;
      const deadline = readDeadline(headers['x-deadline']) ?? clock.now() + DEFAULT_TIMEOUT_MS;
      const priority = method === 'GET' || method === 'HEAD' ? 0 : 1;
      try {
        return await limit.run(() => handler(request), { deadline, priority, signal });
      } catch (error) {
        return mapErrorToProblem(error, {}, headers['x-request-id']).response;
      }
    },
  };
}

function isServerError(outcome: Outcome): boolean {
  return outcome.status === 'rejected' || (outcome.value as RawResponse).status >= 500;
}
