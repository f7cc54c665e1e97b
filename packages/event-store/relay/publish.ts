import { inBatchSpans, type MessagingOperation } from '@tradewind/chassis/message-spans.ts';
import type { Tracer } from '@tradewind/chassis/tracer.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import type { OutboxRow } from '../outbox.ts';

/** Publishes rows in order; resolves once the broker has stored all. */
export type PublishRows = (rows: OutboxRow[]) => Promise<void>;

/**
 * Derives further events from a stored event, to be published right after it. If the stored event is published again,
 * so are the derived ones, with the same ids.
 */
export type PartsOf = (row: LogRow) => Envelope[];
type LogRow = Extract<OutboxRow, { lane: 'log' }>;

/** Publishes to the log, consecutive rows of one topic in one call. */
export function publishToLog(log: Pick<Log, 'publish'>, partsOf?: PartsOf): PublishRows {
  return async (rows) => {
    for (const { topic, messages } of groupByTopic(rows, partsOf)) await log.publish(topic, messages);
  };
}

function groupByTopic(
  rows: OutboxRow[],
  partsOf: PartsOf = () => [],
): { topic: string; messages: { key: string; envelope: Envelope }[] }[] {
  const all: ReturnType<typeof groupByTopic> = [];
  for (const row of rows) {
    if (row.lane !== 'log') continue;
    if (all.at(-1)?.topic !== row.topic) all.push({ topic: row.topic, messages: [] });
    const parts = partsOf(row).map((envelope) => ({ key: envelope.partitionkey, envelope }));
    all.at(-1)?.messages.push({ key: row.key, envelope: row.envelope }, ...parts);
  }
  return all;
}

/** Publishes to the work queues. */
export function publishToTasks(tasks: Pick<Tasks, 'publish'>): PublishRows {
  return (rows) =>
    tasks.publish(
      rows
        .flatMap((row) => (row.lane === 'tasks' ? [row] : []))
        .map(({ exchange, routingKey, envelope, redelivered }) => ({
          exchange,
          routingKey,
          envelope,
          ...(redelivered && { redelivered }),
        })),
    );
}

/** Records a span for each trace whose messages are published together. @param system the broker's adapter */
export function tracePublishing(publish: PublishRows, tracer: Tracer, system: string): PublishRows {
  const describe = (row: OutboxRow): MessagingOperation => ({
    type: 'publish',
    system,
    destination: row.lane === 'log' ? row.topic : row.exchange,
  });
  return (rows) => inBatchSpans(tracer, rows, describe, () => publish(rows));
}

/** Whether a publish was refused for good, rather than failed by an outage. */
export function isRefused(error: unknown): boolean {
  return error instanceof CodedError && !error.canRetry;
}
