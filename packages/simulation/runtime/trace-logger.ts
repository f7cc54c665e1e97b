import type { Logger } from '@tradewind/chassis/logger.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { pino } from 'pino';
import type { Version } from '../plan/plan.ts';
import type { Trace } from './trace.ts';

export const silentLogger = pino({ level: 'silent' });

/**
 * Creates a logger that writes the services' log lines to the trace, if the trace keeps text lines. Stack traces are
 * left out, since they differ between runs.
 * @param service the service whose errors also go into the failure report, unless they are transient.
 */
export function createTraceLogger(trace: Trace, service?: string, version?: Version): Logger {
  const { lines } = trace;
  if (!lines) return silentLogger;
  const err = (error: unknown): string => {
    const isCoded = error instanceof CodedError;
    if (service !== undefined && !(isCoded && error.canRetry))
      trace.tell(() => ({ kind: 'error', who: service, version, error }));
    return isCoded ? `${error.code}: ${error.message}` : errorMessage(error);
  };
  return pino(
    { level: 'warn', base: null, timestamp: false, serializers: { err } },
    { write: (line: string) => lines.push(`             log ${line.trimEnd()}`) },
  );
}
