import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Implied } from '../../parts/recovery.ts';
import type { SagaDefinition } from '../definition.ts';
import { isKeptEvent } from '../domain/events.ts';
import { qualifiedName } from '../needs.ts';
import { timerIdOf, type TimerData } from '../timer.ts';

/**
 * Returns what to commit with a saga's event that is recovered from the log: the inbox row of the message that caused
 * it, and a placeholder timer. The real timer depends on the whole stream, so the recovery computes it later for each
 * saga with a placeholder.
 */
export function impliedBySagaEvent(
  definition: SagaDefinition,
  { type, subject, causationid, time }: Envelope,
): Implied {
  const prefix = `${definition.name}-`;
  if (!subject.startsWith(prefix)) return {};
  const id = subject.slice(prefix.length);
  const data: TimerData = { saga: definition.name, id, recovered: true };
  return {
    inbox: [{ consumer: qualifiedName(definition), messageId: causationid }],
    // A kept event changes no timer, and its saga may not have started.
    timers: isKeptEvent({ type }) ? [] : [{ id: timerIdOf(definition, id), dueAt: Date.parse(time), data }],
  };
}
