import type { Envelope } from '@tradewind/messages/envelope.ts';
import { withoutTexts } from './private-texts.ts';
import { endWith, UnrecordedSpan, type Span, type Tracer } from './tracer.ts';

/** What is done with messages at a broker. */
export interface MessagingOperation {
  type: 'publish' | 'process';
  /** The adapter, such as `kafka`. */
  system: string;
  /** Topic, exchange or queue: one of a few, since spans are named for it. */
  destination: string;
  /** Consumer group. */
  group?: string;
}

/**
 * Starts the span of one message. What it leads to belongs under the span: see `continueUnder`. An error that ends it is
 * recorded without the texts of the message.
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

/** The message as its handler gets it: what follows from it has the span as its parent. */
export function continueUnder<Message extends Pick<Envelope, 'traceparent'>>(
  { traceparent }: Span,
  message: Message,
): Message {
  return traceparent === undefined || traceparent === message.traceparent ? message : { ...message, traceparent };
}

/**
 * Runs `work` on messages that are published or handled together, with a span for each trace that they belong to. Its parent
 * is that of its first message, and it is linked to those of its others.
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
    end: (end) => {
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
