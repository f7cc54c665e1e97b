import { hasTrait } from './flow.ts';
import { names } from './instance.ts';
import { isDone, underway, type SagaState, type Underway } from './state.ts';
import type { SagaInput, SagaRules } from './inputs.ts';

/** An input that ends a step. With `isAnswer`, the step's own command has caused its event. */
export type StepInput = Extract<SagaInput, { type: 'done' | 'rejected' }> & { isAnswer?: boolean };

/** An input that changes no saga, since no step has an empty name. */
export const NO_STEP: StepInput = { type: 'done', step: '' };

/**
 * Chooses the step that an event ends, among several that wait for its type: the one whose command it answers, or
 * else the first that is pending, or else the first `waitFor` that is still to come.
 */
export function chooseStep(rivals: readonly StepInput[], state: SagaState, ruleOf: SagaRules['ruleOf']): StepInput {
  const saga = underway(state);
  if (!saga) return NO_STEP;
  const own = rivals.find(({ isAnswer }) => isAnswer);
  if (own && (saga.pending.some(({ step }) => step === own.step) || hasEnded(own, saga))) return own;
  const inputsOf = (steps: string[]) => steps.flatMap((name) => rivals.filter(({ step }) => names(step, name)));
  const [pending] = inputsOf(saga.pending.map(({ step }) => step));
  const isWait = ({ step }: StepInput) => ruleOf(step).kind === 'event';
  const early = saga.plan.flow
    ? forAnyOf(rivals.filter(isWait))
    : inputsOf(saga.stages.flat()).find((each) => !isDone(saga, each.step) && isWait(each));
  if (!pending) return early ?? NO_STEP;
  if (!hasTrait(saga.plan, pending.step, 'match')) return pending;
  // An event that the pending wait does not match may end one of the others.
  return forAnyOf([pending, ...rivals.filter((each) => each !== pending && isWait(each))]) ?? pending;
}

/** Returns the input for whichever of these waits the saga reaches first. */
function forAnyOf(waits: StepInput[]): StepInput | undefined {
  const [first] = waits;
  return first?.type === 'done' ? { ...first, rivals: waits.map(({ step }) => step) } : undefined;
}

/** Whether this very answer has ended its step. The answer to a repeated command embeds it, and may have come first. */
function hasEnded(input: StepInput, { done }: Underway): boolean {
  const answer = JSON.stringify(input.type === 'done' ? input.answer : (input.tolerable?.answer ?? false));
  return done.some((each) => each.step === input.step && JSON.stringify(each.answer) === answer);
}
