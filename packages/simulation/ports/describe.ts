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
