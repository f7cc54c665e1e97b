import {
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  TraceFlags,
  context,
  trace,
  type HrTime,
  type Span as SdkSpan,
  type SpanContext,
  type Tracer as SdkTracer,
} from '@opentelemetry/api';
import { TraceState } from '@opentelemetry/core';
import type { ReadableSpan } from '@opentelemetry/sdk-trace';
import {
  formatTraceparent,
  isSampled,
  parseTraceparent,
  RANDOM_TRACE_ID,
} from '@tradewind/chassis/http/trace-context.ts';
import { UnrecordedSpan, type Span, type SpanEnd, type SpanStart, type Tracer } from '@tradewind/chassis/tracer.ts';
import { describeError, type Locate } from './describe-error.ts';
import type { FinishedSpan } from './finished-span.ts';

export interface OpenTelemetryTracerOptions {
  service: string;
  tracer: SdkTracer;
  /** Whether the sampler follows a parent's sampled flag. If so, no span is created under an unsampled parent. */
  obeysParent: boolean;
  /** Gets each recorded span when it ends. */
  collect?: ((span: FinishedSpan) => void) | undefined;
  locate?: Locate | undefined;
}

/** Returns the tracer of a service from the SDK that the application has started, and will shut down. */
export function borrowTracer(service: string): { tracer: SdkTracer; close(): Promise<void> } {
  return { tracer: trace.getTracer(`tradewind/${service}`), close: () => Promise.resolve() };
}

/** The most traces of which a tracer remembers that it has recorded them. */
const MAX_REMEMBERED = 1_000;

const KINDS = {
  internal: SpanKind.INTERNAL,
  server: SpanKind.SERVER,
  client: SpanKind.CLIENT,
  producer: SpanKind.PRODUCER,
  consumer: SpanKind.CONSUMER,
};

/** A tracer that records by OpenTelemetry's SDK. */
export class OpenTelemetryTracer implements Tracer {
  readonly #options: OpenTelemetryTracerOptions;
  readonly #recorded = new Set<string>();

  constructor(options: OpenTelemetryTracerOptions) {
    this.#options = options;
  }

  mayRecord(parent: string | undefined): boolean {
    return !this.#options.obeysParent || isSampled(parent) !== false;
  }

  start(name: string, { kind = 'internal', parent, tracestate, links = [], attributes = {} }: SpanStart = {}): Span {
    if (!this.mayRecord(parent)) return new UnrecordedSpan(parent);
    const above = toSpanContext(parent, tracestate);
    const span = this.#options.tracer.startSpan(
      name,
      {
        kind: KINDS[kind],
        attributes,
        links: links.flatMap((each) => {
          const linked = toSpanContext(each);
          return linked ? [{ context: linked }] : [];
        }),
      },
      above ? trace.setSpanContext(ROOT_CONTEXT, above) : ROOT_CONTEXT,
    );
    const traceparent = toTraceparent(span.spanContext(), above);
    if (span.isRecording()) this.#noteRecorded(span.spanContext().traceId);
    return span.isRecording()
      ? { traceparent, end: (end = {}) => this.#end(span, kind, end) }
      : new UnrecordedSpan(traceparent);
  }

  hasRecorded(traceId: string): boolean {
    return this.#recorded.has(traceId);
  }

  #noteRecorded(traceId: string): void {
    this.#recorded.delete(traceId);
    this.#recorded.add(traceId);
    if (this.#recorded.size > MAX_REMEMBERED) this.#recorded.delete(this.#recorded.values().next().value ?? '');
  }

  within<Result>(parent: string | undefined, work: () => Result): Result {
    const above = toSpanContext(parent);
    return context.with(above ? trace.setSpanContext(ROOT_CONTEXT, above) : ROOT_CONTEXT, work);
  }

  #end(span: SdkSpan, kind: FinishedSpan['kind'], { error, attributes, caller }: SpanEnd): void {
    const { service, collect, locate } = this.#options;
    if (attributes) span.setAttributes(attributes);
    if (error !== undefined) {
      const { attributes: ofError, message } = describeError(error, locate);
      span.setAttributes(ofError).setStatus({ code: SpanStatusCode.ERROR, ...(message && { message }) });
    }
    span.end();
    collect?.({ ...toFinishedSpan(span as SdkSpan & ReadableSpan, service, kind), ...(caller && { caller }) });
  }
}

function toSpanContext(traceparent: string | undefined, tracestate?: string): SpanContext | undefined {
  const [, traceId, spanId, flags = ''] = parseTraceparent(traceparent)?.split('-') ?? [];
  if (traceId === undefined || spanId === undefined) return undefined;
  const state = tracestate !== undefined && { traceState: new TraceState(tracestate) };
  return { traceId, spanId, traceFlags: parseInt(flags, 16), isRemote: true, ...state };
}

function toTraceparent({ traceId, spanId, traceFlags }: SpanContext, parent: SpanContext | undefined): string {
  const inherited = (parent?.traceFlags ?? 0) & RANDOM_TRACE_ID;
  return formatTraceparent({ traceId, spanId, traceFlags: (traceFlags & TraceFlags.SAMPLED) | inherited });
}

function toFinishedSpan(span: ReadableSpan, service: string, kind: FinishedSpan['kind']): FinishedSpan {
  const { parentSpanContext: parent, name, startTime, duration, status, attributes } = span;
  const { traceId, spanId } = span.spanContext();
  const error = status.message ?? attributes['error.type'];
  return {
    traceId,
    spanId,
    ...(parent && { parentId: parent.spanId }),
    service,
    name,
    kind,
    startedAt: milliseconds(startTime),
    duration: milliseconds(duration),
    ...(error !== undefined && { error: String(error) }),
    attributes: attributes as FinishedSpan['attributes'],
  };
}

function milliseconds([seconds, nanoseconds]: HrTime): number {
  return seconds * 1_000 + nanoseconds / 1_000_000;
}
