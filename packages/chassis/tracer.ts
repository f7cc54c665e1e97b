/** By OpenTelemetry's semantic conventions. What is undefined is left out. */
export type SpanAttributes = Record<string, string | number | boolean | undefined>;

export interface SpanStart {
  /** Default: `internal`. */
  kind?: 'internal' | 'server' | 'client' | 'producer' | 'consumer';
  /** `traceparent` of what led to it. Without one, it begins a trace. */
  parent?: string | undefined;
  /** The `tracestate` that came with `parent`. Samplers and collectors read it. */
  tracestate?: string | undefined;
  /** `traceparent` of whatever else it follows from. */
  links?: string[];
  attributes?: SpanAttributes;
}

export interface SpanEnd {
  /** What went wrong: an error, or the name of its kind. */
  error?: unknown;
  attributes?: SpanAttributes;
}

/** Something that took time, as one line of a trace. */
export interface Span {
  /** For all that is sent and stored under it. Undefined if it has no parent, and nothing is traced. */
  readonly traceparent: string | undefined;
  end(end?: SpanEnd): void;
}

/** Port for traces. The parent of a span is always named: nothing follows it through asynchronous calls. */
export interface Tracer {
  start(name: string, start?: SpanStart): Span;
  /** Whether a span under this parent may be recorded: for a caller that would prepare a lot for nothing. */
  mayRecord(parent: string | undefined): boolean;
}

/**
 * Ends a span when `work` is done, with the error if it fails.
 * @param describe what the span says of the result.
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

/** A span that nobody records: what happens under it belongs to its parent. */
export class UnrecordedSpan implements Span {
  readonly traceparent: string | undefined;

  constructor(traceparent: string | undefined) {
    this.traceparent = traceparent;
  }

  end(): void {
    // nobody is told
  }
}

/** Records nothing. */
export const noTracer: Tracer = {
  start: (_, { parent } = {}) => new UnrecordedSpan(parent),
  mayRecord: () => false,
};
