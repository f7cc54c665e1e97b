import type { ContextManager, Span } from '@opentelemetry/api';
import { formatTraceparent } from '@tradewind/chassis/http/trace-context.ts';
import { globalRegistry } from './application.ts';

/** The key under which OpenTelemetry's API keeps the active span. The package for production does not have that API. */
const SPAN = Symbol.for('OpenTelemetry Context Key SPAN');

/** Returns the `traceparent` of the span that is active in the application's code, if it has one. */
export function activeTraceparent(): string | undefined {
  const context = (globalRegistry().context as ContextManager | undefined)?.active();
  const active = (context?.getValue(SPAN) as Span | undefined)?.spanContext();
  return active && formatTraceparent(active);
}
