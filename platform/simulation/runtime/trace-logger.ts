import type { Logger } from '@tradewind/chassis/logger.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { pino } from 'pino';
import type { Trace } from './trace.ts';

const silentLogger = pino({ level: 'silent' });

/** Writes the log lines of production to the trace, if it keeps lines. Errors without their stacks, which differ between runs. */
export function createTraceLogger({ lines }: Trace): Logger {
  if (!lines) return silentLogger;
  const serializers = {
    err: (error: unknown) => (error instanceof CodedError ? `${error.code}: ${error.message}` : String(error)),
  };
  return pino(
    { level: 'warn', base: null, timestamp: false, serializers },
    { write: (line: string) => lines.push(`             log ${line.trimEnd()}`) },
  );
}
