import type { Logger } from '@tradewind/chassis/logger.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { pino } from 'pino';
import type { Trace } from './trace.ts';

const silentLogger = pino({ level: 'silent' });

/**
 * Writes the log lines of production to the trace, if it keeps lines. Errors are without their stacks, which differ between runs.
 * @param service whose errors the story gets, unless they are of a kind that goes away by itself.
 */
export function createTraceLogger(trace: Trace, service?: string): Logger {
  const { lines } = trace;
  if (!lines) return silentLogger;
  const err = (error: unknown): string => {
    const isCoded = error instanceof CodedError;
    if (service !== undefined && !(isCoded && error.canRetry))
      trace.tell(() => ({ kind: 'error', who: service, error }));
    return isCoded ? `${error.code}: ${error.message}` : String(error);
  };
  return pino(
    { level: 'warn', base: null, timestamp: false, serializers: { err } },
    { write: (line: string) => lines.push(`             log ${line.trimEnd()}`) },
  );
}
