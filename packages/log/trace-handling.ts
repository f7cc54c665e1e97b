import { continueUnder, startMessageSpan } from '@tradewind/chassis/message-spans.ts';
import { endWith, type Tracer } from '@tradewind/chassis/tracer.ts';
import type { LogRecord } from './port.ts';

/** Records a span for each record that `handle` handles. The record that `handle` gets carries that span's context. */
export function traceHandling(
  handle: (record: LogRecord) => Promise<void>,
  { tracer, system, group }: { tracer: Tracer; system: string; group: string },
): (record: LogRecord) => Promise<void> {
  return (record) => {
    const { envelope, topic: destination } = record;
    const span = startMessageSpan(tracer, envelope, { type: 'process', system, destination, group });
    return endWith(span, () => handle({ ...record, envelope: continueUnder(span, envelope) }));
  };
}
