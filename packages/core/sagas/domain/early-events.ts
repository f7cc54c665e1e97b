import { chooseStep, type StepInput } from './choose-step.ts';
import { engine, type EarlyEvent, type EngineEvent } from './events.ts';
import type { SagaRules } from './inputs.ts';
import { stepsOf } from './roster.ts';
import { MAX_EARLY, underway, type SagaState } from './state.ts';

/** Returns the events that were read before a saga's start, and that count for it, oldest first. */
export function earlyEventsOf(saga: SagaState, rules: Pick<SagaRules, 'now' | 'origin'>): EarlyEvent[] {
  return saga.status === 'absent' ? (saga.early ?? []).filter((event) => counts(event, rules)) : [];
}

function counts({ beforeStart: { until, place } }: EarlyEvent, { now = 0, origin }: Pick<SagaRules, 'now' | 'origin'>) {
  if (!place) return until >= (origin?.time ?? now);
  // A request starts its saga at once, so an event that was read before has come before.
  if (!origin) return false;
  return origin.place?.stream === place.stream ? place.version > origin.place.version : until >= origin.time;
}

export function keepEarly(event: EarlyEvent, saga: SagaState, now = 0): EngineEvent[] {
  if (saga.status !== 'absent') return [];
  const isFull = !event.beforeStart.place && earlyEventsOf(saga, { now }).length >= MAX_EARLY;
  return isFull ? [] : [engine.SagaEventKept(event)];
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
