import { endWith, type Tracer } from '@tradewind/chassis/tracer.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { AppendEffects, EventStore, StreamWrite } from '../port.ts';

/** Records a span for each append whose events or commands belong to a trace. */
export function traceAppend(append: EventStore['append'], tracer: Tracer, database: string): EventStore['append'] {
  return async (writes, effects) => {
    const parent = traceparentOf(writes, effects);
    if (parent === undefined || !tracer.mayRecord(parent)) return append(writes, effects);
    const span = tracer.start('append events', {
      kind: 'client',
      parent,
      attributes: {
        'db.system.name': 'postgresql',
        'db.namespace': database,
        'db.operation.name': 'append',
        'db.collection.name': 'events',
      },
    });
    return endWith({ end: ({ error, ...end } = {}) => span.end({ ...end, error: kindOf(error) }) }, () =>
      append(writes, effects),
    );
  };
}

/** Reduces an error to its code for the span, since the server's message may quote the refused data. */
function kindOf(error: unknown): unknown {
  return error instanceof CodedError ? error.code : error;
}

/** Returns an append's `traceparent`. Everything in one append has the same cause, so any message's will do. */
function traceparentOf(writes: StreamWrite[], { tasks }: AppendEffects = {}): string | undefined {
  const [event] = writes.find(({ events }) => events.length > 0)?.events ?? [];
  return (event ?? tasks?.[0]?.envelope)?.traceparent;
}
