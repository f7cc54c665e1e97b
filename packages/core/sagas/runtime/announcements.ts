import type { Named } from '@tradewind/messages/contract.ts';
import { checkEvents } from '../../parts/own-events.ts';
import type { SagaDefinition } from '../definition.ts';
import type { SagaState } from '../domain/state.ts';
import type { Transition } from '../domain/transition.ts';

/** Returns the events of the contract that a saga publishes when it starts, and when its outcome is decided. */
export function announcedBy(
  { contract, input: source, started, confirmed, cancelled }: SagaDefinition,
  before: SagaState,
  { after, conclusion }: Transition,
  input: () => unknown,
): Named[] {
  const starts = before.status === 'absent' && after.status !== 'absent';
  const ofStart = starts ? checkEvents(contract, started?.(input()), [source]) : [];
  if (!conclusion) return ofStart;
  const ofOutcome = conclusion.outcome === 'confirmed' ? confirmed?.(input()) : cancelled?.(input(), conclusion);
  return [...ofStart, ...checkEvents(contract, ofOutcome, [source])];
}
