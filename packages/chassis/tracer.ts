/** A span's attributes, named by OpenTelemetry's semantic conventions. Undefined values are left out. */
export type SpanAttributes = Record<string, string | number | boolean | undefined>;

export interface SpanStart {
  /** The span's kind. Default: `internal`. */
  kind?: 'internal' | 'server' | 'client' | 'producer' | 'consumer';
  /** The `traceparent` of the parent span. Without one, the span begins a new trace. */
  parent?: string | undefined;
  /** The `tracestate` that came with `parent`. Samplers and collectors read it. */
  tracestate?: string | undefined;
  /** The `traceparent` of each other span that this one follows from. */
  links?: string[];
  attributes?: SpanAttributes;
}

export interface SpanEnd {
  /** The error that ended the span, or the name of its kind. */
  error?: unknown;
  attributes?: SpanAttributes;
  /** Who has sent the request. Only the console shows it, and no collector gets it. */
  caller?: string | undefined;
}

/** One timed operation in a trace. */
export interface Span {
  /**
   * The `traceparent` for everything sent or stored under this span. It is undefined if tracing is off and the span has
   * no parent.
   */
  readonly traceparent: string | undefined;
  end(end?: SpanEnd): void;
}

/** Port for traces. A span's parent is always passed explicitly: no context propagates through asynchronous calls. */
export interface Tracer {
  start(name: string, start?: SpanStart): Span;
  /** Whether a span under this parent may be recorded, so that a caller can skip expensive preparation. */
  mayRecord(parent: string | undefined): boolean;
  /** Keeps a span that was not sampled, and that has turned out to be of a failure. Only the console gets it. */
  keepFailed?(name: string, span: SpanStart & SpanEnd & { startedAt: number }): void;
  /** Whether this tracer has lately recorded a span of a trace. A line of the log has only the trace's id, and not its flags. */
  hasRecorded?(traceId: string): boolean;
  /** Runs the user's code, so that the spans which that code makes are children of `parent`. */
  within?<Result>(parent: string | undefined, work: () => Result): Result;
}

/** Works like `Tracer.within`, with any tracer or none. */
export function within<Result>(tracer: Tracer | undefined, parent: string | undefined, work: () => Result): Result {
  return tracer?.within ? tracer.within(parent, work) : work();
}

/**
 * Ends a span when `work` is done, with the error if it fails.
 * @param describe returns the span's attributes for the result.
 */
export async function endWith<Result>(
  span: Pick<Span, 'end'>,
  work: () => Promise<Result>,
  describe: (result: Result) => SpanEnd = () => ({}),
): Promise<Result> {
  try {
    const result = await work();
    span.end(describe(result));
    return result;
  } catch (error) {
    span.end({ error });
    throw error;
  }
}

/** A span that is not recorded. Its children attach to its parent. */
export class UnrecordedSpan implements Span {
  readonly traceparent: string | undefined;

  constructor(traceparent: string | undefined) {
    this.traceparent = traceparent;
  }

  end(): void {
    // There is nothing to record.
  }
}

/** A tracer that records nothing. */
export const noTracer: Tracer = {
  start: (_, { parent } = {}) => new UnrecordedSpan(parent),
  mayRecord: () => false,
};
