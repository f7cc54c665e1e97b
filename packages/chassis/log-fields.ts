import type { Logger } from './logger.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';

/** Fields by which a log line is found from a trace. Their names are OpenTelemetry's. */
export interface TraceFields {
  trace_id?: string;
  span_id?: string;
}

const TRACE_ID = '00-'.length;
const SPAN_ID = TRACE_ID + 32 + 1;

/** Returns the trace fields for a log line about a request. */
export function traceFields(traceparent: string | undefined): TraceFields {
  if (traceparent === undefined) return {};
  return {
    trace_id: traceparent.slice(TRACE_ID, SPAN_ID - 1),
    span_id: traceparent.slice(SPAN_ID, SPAN_ID + 16),
  };
}

/** Returns the trace and correlation fields for a log line about an event or a command. */
export function messageFields({
  traceparent,
  correlationid,
}: Pick<Lineage, 'traceparent' | 'correlationid'>): TraceFields & { correlation_id: string } {
  return { ...traceFields(traceparent), correlation_id: correlationid };
}

/** Adds a logger whose lines have some fields. It is made at its first use, since most calls log nothing. */
export function withLogger<Given extends object>(
  given: Given,
  parent: Logger,
  fields: () => object,
): Given & { readonly logger: Logger } {
  let logger: Logger | undefined;
  return {
    ...given,
    get logger() {
      return (logger ??= parent.child(fields()));
    },
  };
}
