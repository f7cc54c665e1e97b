import { httpErrors, type HttpClient, type HttpRequest, type HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import { LogThrottle } from '@tradewind/chassis/log-throttle.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';

const LOG_INTERVAL_MS = 1_000;

/** Creates the function that sends a request, and logs a failure. Its `caller` is given for a service of ours. */
export function createLoggedSend({ clock, logger }: ServiceRuntime) {
  const failures = new LogThrottle(clock, LOG_INTERVAL_MS);

  /** Logs once a second for each service, so that an outage does not add a line for each request. */
  const logFailure = ({ service, headers }: HttpRequest, error: unknown): void => {
    if (!failures.count(service)) return;
    logger.warn({ err: error, service, ...traceFields(headers['traceparent']) }, 'a service did not answer');
  };

  return async (http: HttpClient, request: HttpRequest, caller?: Caller): Promise<HttpResponse> => {
    try {
      const answer = await http.send(request);
      if (caller) rejectDistrust(answer, caller);
      return answer;
    } catch (error) {
      if (!httpErrors.is(error, 'http-aborted')) logFailure(request, error);
      throw error;
    }
  };
}

/**
 * Throws if a service answers 401 to a caller whose token the gateway has verified. That means that the service does
 * not trust the gateway.
 */
function rejectDistrust({ status, rest }: HttpResponse, { role }: Caller): void {
  if (status !== 401 || role === 'anonymous') return;
  rest?.destroy();
  throw httpErrors.error('http-unreachable', 'it does not trust the gateway: check that CALLERS_SECRET is the same');
}
