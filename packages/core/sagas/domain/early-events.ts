import { chooseStep, type StepInput } from './choose-step.ts';
import { engine, type EarlyEvent, type EngineEvent } from './events.ts';
import { stepsOf } from './roster.ts';
import { underway, type SagaState } from './state.ts';
import type { SagaRules } from './inputs.ts';

/** How long an event is kept for a saga that has not started. */
export const EARLY_KEPT_MS = 7 * 86_400_000;

/** The most events that wait for the start of one saga. */
const MAX_EARLY = 100;

/** Returns the events that wait for the start of a saga, and still count, oldest first. */
export function earlyEventsOf(saga: SagaState, now = 0): EarlyEvent[] {
  return saga.status === 'absent' ? (saga.early ?? []).filter(({ beforeStart }) => beforeStart.until >= now) : [];
}

export function keepEarly(event: EarlyEvent, saga: SagaState, now = 0): EngineEvent[] {
  const counts = saga.status === 'absent' && event.beforeStart.until >= now;
  return counts && earlyEventsOf(saga, now).length < MAX_EARLY ? [engine.SagaEventKept(event)] : [];
}

/** Returns the input that a kept event is for the saga that has started since. */
export function toEarlyInput({ steps, answer }: EarlyEvent, saga: SagaState, { ruleOf }: SagaRules): StepInput {
  const plan = underway(saga)?.plan;
  const planned = steps.filter((step) => plan && stepsOf(plan).includes(step));
  return chooseStep(
    planned.map((step) => ({ type: 'done', step, answer })),
    saga,
    ruleOf,
  );
}
