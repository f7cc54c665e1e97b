import { hideCredentials } from '@tradewind/chassis/private-texts.ts';
import type { LogEntry } from '@tradewind/chassis/system/logger.ts';
import type { Tracer } from '@tradewind/chassis/tracer.ts';
import { LOG_LEVEL } from './finished-span.ts';

const MAX_LINE_LENGTH = 500;
const LEVELS = ['warn', 'error', 'fatal'];

/**
 * Exports a warning or an error of the log as a span of its sampled trace, for a process that reaches the console only through a
 * collector. A line's fields may be personal, so only its text and its error are taken.
 */
export function exportLogLine(tracer: Tracer, { level = 'info', message, fields }: LogEntry): void {
  const { err: error, trace_id: traceId, span_id: spanId, correlation_id: subject } = fields;
  if (!LEVELS.includes(level) || typeof traceId !== 'string' || typeof spanId !== 'string') return;
  if (!tracer.hasRecorded?.(traceId)) return;
  const attributes = {
    [LOG_LEVEL]: level,
    ...(typeof subject === 'string' && { 'messaging.message.conversation_id': subject }),
  };
  const name = hideCredentials(message).slice(0, MAX_LINE_LENGTH);
  tracer.start(name, { parent: `00-${traceId}-${spanId}-01`, attributes }).end({ error });
}
