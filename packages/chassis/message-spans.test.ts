import { expect, test } from '@jest/globals';
import { encode } from '@tradewind/messages/codec.ts';
import { defineMessage } from '@tradewind/messages/define-message.ts';
import { z } from 'zod';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { continueUnder, inBatchSpans, startMessageSpan, type MessagingOperation } from './message-spans.ts';
import { noTracer, type SpanEnd, type SpanStart, type Tracer } from './tracer.ts';

const TRACES = ['a', 'b'].map((digit) => digit.repeat(32));
const parentOf = (trace: number, span: number, flags = '01') =>
  `00-${TRACES[trace]}-${String(span).repeat(16)}-${flags}`;

function message(orderId: string, traceparent?: string): { envelope: Envelope } {
  const stamp = {
    id: `m-${traceparent}`,
    source: '/test',
    partitionkey: orderId,
    correlationid: orderId,
    causationid: 'x',
  };
  const event = encode(
    defineMessage({ type: 'tradewind.credit.released', schema: z.object({ orderId: z.string() }), summary: '' }),
    { orderId },
    { ...stamp, now: 0, ...(traceparent !== undefined && { traceparent }) },
  );
  return { envelope: { ...event, subject: 's' } };
}

/** Creates a tracer that records its spans. */
function recorder() {
  const spans: { name: string; start: SpanStart; end?: SpanEnd | undefined }[] = [];
  const tracer: Tracer = {
    mayRecord: (parent) => parent?.endsWith('1') ?? true,
    start(name, start = {}) {
      const span: (typeof spans)[number] = { name, start };
      spans.push(span);
      return {
        traceparent: `${start.parent?.slice(0, 36)}${'f'.repeat(16)}-01`,
        end: (end = {}) => void (span.end = end),
      };
    },
  };
  return { tracer, spans };
}

const publish = (): MessagingOperation => ({ type: 'publish', system: 'kafka', destination: 'orders' });

test('messages that are published together have a span for each trace, linked to its other messages', async () => {
  const { tracer, spans } = recorder();
  const batch = [
    message('o-1', parentOf(0, 1)),
    message('o-2', parentOf(1, 1)),
    message('o-1', parentOf(0, 2)),
    message('o-1', parentOf(0, 1)),
    message('o-3', parentOf(1, 3, '00')),
    message('o-4'),
  ];
  await inBatchSpans(tracer, batch, publish, () => Promise.resolve());
  expect(spans).toEqual([
    {
      name: 'publish orders',
      start: expect.objectContaining({
        kind: 'producer',
        parent: parentOf(0, 1),
        links: [parentOf(0, 2)],
        attributes: expect.objectContaining({
          'messaging.batch.message_count': 3,
          'messaging.message.conversation_id': 'o-1',
        }),
      }),
      end: {},
    },
    {
      name: 'publish orders',
      start: expect.objectContaining({ parent: parentOf(1, 1), links: [] }),
      end: {},
    },
  ]);
});

test('an error of the whole batch ends each of its spans, and goes on', async () => {
  const { tracer, spans } = recorder();
  const error = new Error('the broker is away');
  const batch = [message('o-1', parentOf(0, 1)), message('o-2', parentOf(1, 1))];
  await expect(inBatchSpans(tracer, batch, publish, () => Promise.reject(error))).rejects.toBe(error);
  expect(spans.map(({ end }) => end)).toEqual([{ error }, { error }]);
});

test('what follows from a message belongs under the span that handles it', () => {
  const { envelope } = message('o-1', parentOf(0, 1));
  const operation = { type: 'process', system: 'kafka', destination: 'orders', group: 'saga' } as const;
  const span = startMessageSpan(recorder().tracer, envelope, operation);
  expect(continueUnder(span, envelope)).toEqual({ ...envelope, traceparent: `00-${TRACES[0]}-${'f'.repeat(16)}-01` });
  expect(continueUnder(startMessageSpan(noTracer, envelope, operation), envelope)).toBe(envelope);
});
