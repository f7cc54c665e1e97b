import { endWith, noTracer, type Tracer } from '@tradewind/chassis/tracer.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { AppendEffects, EventStore, StreamWrite } from '../port.ts';

/** Records a span of an append in each trace that its events or commands belong to. */
export function traceAppend(append: EventStore['append'], tracer: Tracer, database: string): EventStore['append'] {
  if (tracer === noTracer) return append;
  return async (writes, effects) => {
    const parents = traceparentsOf(writes, effects).filter((parent) => tracer.mayRecord(parent));
    if (parents.length === 0) return append(writes, effects);
    const spans = parents.map((parent) =>
      tracer.start('append events', {
        kind: 'client',
        parent,
        attributes: {
          'db.system.name': 'postgresql',
          'db.namespace': database,
          'db.operation.name': 'append',
          'db.collection.name': 'events',
        },
      }),
    );
    return endWith(
      { end: ({ error, ...end } = {}) => spans.forEach((span) => span.end({ ...end, error: kindOf(error) })) },
      () => append(writes, effects),
    );
  };
}

/** Reduces an error to its code for the span, since the server's message may quote the refused data. */
function kindOf(error: unknown): unknown {
  return error instanceof CodedError ? error.code : error;
}

/** Returns the first `traceparent` of each trace in an append. A batch of an aggregate's commands has several traces. */
function traceparentsOf(writes: StreamWrite[], { tasks = [] }: AppendEffects = {}): string[] {
  const messages = [...writes.flatMap(({ events }) => events), ...tasks.map(({ envelope }) => envelope)];
  const parents = messages.flatMap(({ traceparent }) => traceparent ?? []).reverse();
  return [...new Map(parents.map((parent) => [parent.split('-')[1], parent])).values()];
}
