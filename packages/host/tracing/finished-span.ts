/** The attribute that marks an exported span as a line of the log. */
export const LOG_LEVEL = 'tradewind.log.level';

/** A span as the console shows it. */
export interface FinishedSpan {
  traceId: string;
  spanId: string;
  /** The id of the parent span; absent on the first span of a trace. */
  parentId?: string | undefined;
  service: string;
  name: string;
  kind: 'internal' | 'server' | 'client' | 'producer' | 'consumer';
  /** When the span started, in epoch milliseconds with fractions. */
  startedAt: number;
  /** The span's duration, in milliseconds with fractions. */
  duration: number;
  /** The error that ended the span, if any. */
  error?: string;
  /** Who has sent a request that failed, such as `customer:ada`. */
  caller?: string | undefined;
  /** Set if this is a line of the log, whose text is the `name`. */
  logLevel?: string;
  attributes: Record<string, string | number | boolean>;
}
