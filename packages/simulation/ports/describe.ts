import type { BacklogStep } from '@tradewind/event-store/backlog.ts';
import type { AppendEffects, StreamWrite } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** Describes a message for the trace: its type and subject, with the saga or aggregate that it belongs to. */
export function describeMessage({
  type,
  subject,
  correlationid,
  streamversion,
}: Pick<Envelope, 'type' | 'correlationid'> & Partial<Envelope>): string {
  const name = type.replace(/^tradewind\./, '');
  const where = streamversion === undefined ? subject : `${subject ?? ''}@${streamversion}`;
  return `${name}(${where === undefined || where === '' ? correlationid : where}${subject?.includes(correlationid) === true ? '' : ` of ${correlationid}`})`;
}

export function describeMessages(messages: { envelope: Envelope }[]): string {
  return messages.map(({ envelope }) => describeMessage(envelope)).join(' ');
}

export function describeAppend(
  writes: StreamWrite[],
  { inbox, tasks = [], response, timers }: AppendEffects = {},
): string {
  return [
    ...writes.map(
      ({ stream, expected, events }) =>
        `${stream}@${expected}+[${events.map(({ type }) => type.replace(/^tradewind\./, '')).join(' ')}]`,
    ),
    ...(inbox ? [`inbox ${inbox.messageId}`] : []),
    ...(tasks.length > 0 ? [`tasks ${describeMessages(tasks)}`] : []),
    ...(response ? [`answer ${response.key}`] : []),
    ...(timers
      ? [
          `timers ${[...(timers.set ?? []).map(({ id }) => `+${id}`), ...(timers.clear ?? []).map((id) => `-${id}`)].join(' ')}`,
        ]
      : []),
  ].join(', ');
}

export function describeStep(queue: string, { remove = [], putBack = [], add = [], claim }: BacklogStep): string {
  const lists = { remove, wait: [...putBack, ...add].map(({ id }) => id), claim: claim?.ids ?? [] };
  return [queue, ...Object.entries(lists).flatMap(([verb, ids]) => (ids.length > 0 ? [verb, ...ids] : []))].join(' ');
}
