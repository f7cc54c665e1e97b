import { isSpanContextValid, trace } from '@opentelemetry/api';

/** Returns the `traceparent` of the span that is active in the application's code, if it has one. */
export function activeTraceparent(): string | undefined {
  const active = trace.getActiveSpan()?.spanContext();
  if (!active || !isSpanContextValid(active)) return undefined;
  return `00-${active.traceId}-${active.spanId}-${active.traceFlags.toString(16).padStart(2, '0')}`;
}
