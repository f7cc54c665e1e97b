import { CodedError, errorCatalogue } from '@tradewind/messages/errors.ts';

/** The errors of the policies. All but `timed-out` mean that the operation was not begun. */
export const policyErrors = errorCatalogue('resilience', {
  'timed-out': { title: 'The call passed its time limit; the outcome is unknown', canRetry: true },
  'breaker-open': { title: 'Calls fail too often at the moment; this one was not made', canRetry: true },
  'bulkhead-full': { title: 'Too many calls are under way; this one was not made', canRetry: true },
  overloaded: { title: 'More calls than can be answered in time; this one was not made', canRetry: true },
  'rate-limited': { title: 'More calls than the rate allows; this one was not made', canRetry: true },
});

/**
 * Creates a refusal after which a retry makes sense in `ms`. It has no stack trace, since under overload there are
 * thousands a second.
 */
export function refusal(code: Exclude<keyof typeof policyErrors.kinds, 'timed-out'>, ms: number): CodedError {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const error = policyErrors.error(code, undefined, { details: { retryAfterMs: Math.ceil(ms) } });
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}

/** Returns the retry delay in ms that an error suggests, if any. A server sends it as `Retry-After`. */
export function retryAfterMs(error: unknown): number | undefined {
  const ms = error instanceof CodedError ? error.details?.['retryAfterMs'] : undefined;
  return typeof ms === 'number' ? ms : undefined;
}
