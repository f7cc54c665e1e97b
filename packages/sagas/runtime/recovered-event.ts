import type { Implied } from '@tradewind/declaration/recovery.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { SagaDefinition } from '../definition.ts';
import { qualifiedName } from '../needs.ts';
import { timerIdOf, type TimerData } from './timer.ts';

/**
 * Returns what commits with a recovered event of a saga: the inbox row of its cause, and a timer that marks the saga.
 * The true timer depends on the whole stream, so the recovery works it out later, for each saga that is marked.
 */
export function impliedBySagaEvent(definition: SagaDefinition, { subject, causationid, time }: Envelope): Implied {
  const prefix = `${definition.name}-`;
  if (!subject.startsWith(prefix)) return {};
  const id = subject.slice(prefix.length);
  const data: TimerData = { saga: definition.name, id, recovered: true };
  return {
    inbox: [{ consumer: qualifiedName(definition), messageId: causationid }],
    timers: [{ id: timerIdOf(definition, id), dueAt: Date.parse(time), data }],
  };
}
