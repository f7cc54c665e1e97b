import { randomBytes } from 'node:crypto';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import { hideCredentials } from '@tradewind/chassis/private-texts.ts';
import type { LogEntry } from '@tradewind/chassis/system/logger.ts';
import type { SpanAttributes, Tracer } from '@tradewind/chassis/tracer.ts';
import { describeError, type Locate } from './describe-error.ts';
import type { FinishedSpan } from './finished-span.ts';

// What the console learns of failures, whatever was sampled. It needs no package of OpenTelemetry.

interface Recipient {
  collect(span: FinishedSpan): void;
  clock: Pick<Clock, 'now'>;
  locate?: Locate | undefined;
}

const MAX_LINE_LENGTH = 500;

/** Creates the method `keepFailed` of a service's tracer. */
export function keepingFailed(
  service: string,
  { collect, clock, locate }: Recipient,
): NonNullable<Tracer['keepFailed']> {
  return (name, { kind = 'internal', parent, startedAt, attributes = {}, error, caller }) => {
    const { trace_id: traceId = newId(16), span_id: parentId } = traceFields(parent);
    const timing = { startedAt, duration: clock.now() - startedAt };
    const outcome = toOutcome(attributes, error, locate);
    collect({ traceId, spanId: newId(8), parentId, service, name, kind, ...timing, ...outcome, caller });
  };
}

/**
 * Creates an observer of a logger, which adds each line about a request or a message to its trace. A line's fields may
 * be personal, so only its text and its error are taken.
 */
export function traceLogLines({ collect, clock, locate }: Recipient): (entry: LogEntry) => void {
  return ({ service = 'platform', level = 'info', message, fields }) => {
    const { err, trace_id: traceId, span_id: parentId, correlation_id: subject } = fields;
    const isOfFailedMessage = err !== undefined && typeof subject === 'string';
    if (typeof traceId !== 'string' && !isOfFailedMessage) return;
    const attributes = { 'messaging.message.conversation_id': isOfFailedMessage ? subject : undefined };
    collect({
      traceId: typeof traceId === 'string' ? traceId : newId(16),
      spanId: newId(8),
      parentId: typeof parentId === 'string' ? parentId : undefined,
      service,
      name: hideCredentials(message).slice(0, MAX_LINE_LENGTH),
      kind: 'internal',
      startedAt: clock.now(),
      duration: 0,
      logLevel: level,
      ...toOutcome(attributes, err, locate),
    });
  };
}

function toOutcome(
  given: SpanAttributes,
  error: unknown,
  locate: Locate | undefined,
): Pick<FinishedSpan, 'error' | 'attributes'> {
  const defined = Object.entries(given).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  if (error === undefined) return { attributes: Object.fromEntries(defined) };
  const { message, attributes } = describeError(error, locate);
  return {
    error: message ?? String(attributes['error.type']),
    attributes: { ...Object.fromEntries(defined), ...attributes },
  };
}

function newId(bytes: number): string {
  return randomBytes(bytes).toString('hex');
}
