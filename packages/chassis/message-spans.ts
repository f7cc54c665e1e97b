import type { Envelope } from '@tradewind/messages/envelope.ts';
import { withoutTexts } from './private-texts.ts';
import { endWith, UnrecordedSpan, type Span, type Tracer } from './tracer.ts';

/** Describes a publish or process operation at a broker, for its span. */
export interface MessagingOperation {
  type: 'publish' | 'process';
  /** The name of the broker's adapter, such as `kafka`. */
  system: string;
  /** The topic, exchange or queue. It must have few distinct values, since spans are named after it. */
  destination: string;
  /** The consumer group that processes the message. */
  group?: string;
}

/**
 * Starts the span of one message. Use `continueUnder` to make the work that follows its child. An error that ends the
 * span is recorded without the message's data.
 */
export function startMessageSpan(tracer: Tracer, message: Envelope, operation: MessagingOperation): Span {
  const { traceparent } = message;
  if (!tracer.mayRecord(traceparent)) return new UnrecordedSpan(traceparent);
  const span = startSpan(tracer, [{ envelope: message }], operation);
  return {
    traceparent: span.traceparent,
    end: ({ error, ...end } = {}) =>
      span.end(error === undefined ? end : { ...end, error: withoutTexts(error, message.data) }),
  };
}

/**
 * Returns the message with the span's `traceparent`, so that the work that follows from it becomes the span's child.
 */
export function continueUnder<Message extends Pick<Envelope, 'traceparent'>>(
  { traceparent }: Span,
  message: Message,
): Message {
  return traceparent === undefined || traceparent === message.traceparent ? message : { ...message, traceparent };
}

/**
 * Runs `work` on a batch of messages, with one span for each trace in the batch. A span's parent is the trace's first
 * message, and it links to the others.
 */
export async function inBatchSpans<Message extends { envelope: Envelope }>(
  tracer: Tracer,
  messages: readonly Message[],
  operation: (first: Message) => MessagingOperation,
  work: () => Promise<void>,
): Promise<void> {
  const recorded = messages.filter(({ envelope: { traceparent } }) => traceparent && tracer.mayRecord(traceparent));
  if (recorded.length === 0) return work();
  const traces = Map.groupBy(recorded, ({ envelope: { traceparent = '' } }) => traceparent.slice(0, TRACE_ID_END));
  const spans = [...traces.values()].flatMap((each) => (each[0] ? startSpan(tracer, each, operation(each[0])) : []));
  const all: Pick<Span, 'end'> = {
    end: ({ error } = {}) => {
      const end =
        error === undefined
          ? {}
          : {
              error: withoutTexts(
                error,
                messages.map(({ envelope }) => envelope.data),
              ),
            };
      for (const span of spans) span.end(end);
    },
  };
  return endWith(all, work);
}

const TRACE_ID_END = '00-'.length + 32;

function startSpan(
  tracer: Tracer,
  messages: { envelope: Envelope }[],
  { type, system, destination, group }: MessagingOperation,
): Span {
  const [first, ...others] = messages.map(({ envelope }) => envelope);
  const parent = first?.traceparent;
  return tracer.start(`${type} ${destination}`, {
    kind: type === 'publish' ? 'producer' : 'consumer',
    parent,
    links: [...new Set(others.flatMap(({ traceparent = '' }) => (traceparent === parent ? [] : traceparent)))],
    attributes: {
      'messaging.system.name': system,
      'messaging.operation.name': type,
      'messaging.operation.type': type === 'publish' ? 'send' : type,
      'messaging.destination.name': destination,
      'messaging.consumer.group.name': group,
      'messaging.message.conversation_id': first?.correlationid,
      'cloudevents.event_type': first?.type,
      ...(others.length > 0
        ? { 'messaging.batch.message_count': messages.length }
        : { 'messaging.message.id': first?.id }),
    },
  });
}
