import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { SagaDefinition, StepDefinition } from '../definition.ts';
import { hasTrait } from '../domain/flow.ts';
import { childOf, stepsAt, underway, type SagaState, type Underway } from '../domain/state.ts';
import type { SagaInput } from '../domain/transition.ts';
import { findStep } from '../find-step.ts';
import { SagaArguments } from '../runtime/arguments.ts';
import { possibleAnswersOf, readAnswer, type GivenAnswer } from './answers.ts';
import { findReader } from './readers.ts';

/** An operator's request to end a step by hand. Without `answer`, the step is skipped. */
export interface Mending {
  /** The name of the instance, such as `void`, or `hold.2` for the third item of a list. */
  step: string;
  by: string;
  reason: string;
  answer?: GivenAnswer | undefined;
}

const MAX_NAMED = 10;

/**
 * Turns an operator's request into an input for a saga in this state.
 * @throws Problem `saga-not-at-step` · `saga-step-not-skippable` · `saga-answer-invalid`
 */
export function toMendInput(definition: SagaDefinition, id: string, state: SagaState, mending: Mending): SagaInput {
  const { step: instance, by, reason, answer } = mending;
  const saga = underway(state);
  if (!saga?.pending.some(({ step }) => step === instance))
    throw new Problem('saga-not-at-step', describePlace(definition.title, state, instance));
  const step = findStep(definition.steps, instance);
  if (!step) refuse(`This release does not know the step ${instance}. Deploy a release that declares it.`);
  checkKind(saga, step, instance);
  if (answer)
    return {
      type: 'mend',
      instance,
      byHand: { action: 'answered', by, reason },
      ...readAnswer(id, saga, step, answer),
    };
  checkAnswerIsUnread(definition, saga, step);
  return { type: 'mend', instance, byHand: { action: 'skipped', by, reason }, outcome: 'done' };
}

function describePlace(name: string, state: SagaState, instance: string): string {
  if (state.status === 'ended') return `This ${name} has ended: it is ${state.outcome}.`;
  const steps = stepsAt(state);
  const named = `${steps.slice(0, MAX_NAMED).join(', ')}${steps.length > MAX_NAMED ? ' and more' : ''}`;
  return `This ${name} is at ${named}, and not at ${instance}. Only a step that it is at can be ended by hand.`;
}

/** A parent that went past its child would leave the child's steps neither confirmed nor undone. */
function checkKind(saga: Underway, step: StepDefinition, instance: string): void {
  if (step.kind === 'child')
    refuse(
      `The step ${instance} waits for the ${step.saga.definition.title} ${childOf(saga, instance)}. Skip or answer the step at which that saga waits.`,
    );
  if (step.kind === 'parent')
    refuse(
      `This saga has done its steps, and waits for the ${saga.parent?.saga} ${saga.parent?.id}. Skip, answer or cancel there.`,
    );
}

function checkAnswerIsUnread(definition: SagaDefinition, saga: Underway, step: StepDefinition): void {
  // The steps after a wait that may time out are written for both cases.
  if ((step.kind === 'event' || step.kind === 'reply') && hasTrait(saga.plan, step.name, 'tolerated')) return;
  const reader = findReader(definition.steps, saga, step, new SagaArguments(definition).of(saga));
  if (!reader) return;
  const fields = possibleAnswersOf(step, saga).find(({ event }) => event === reader.answer)?.fields ?? [];
  const kind = reader.step.undoes === undefined ? 'step' : 'undo';
  refuse(
    `The ${kind} ${reader.step.name} reads ${reader.answer}, the answer of ${step.name}, and a skipped step has no answer. ` +
      `Give ${step.name} its answer by hand (tradewind sagas answer): ${reader.answer} has the fields ${fields.join(', ') || 'of its contract'}.`,
  );
}

function refuse(detail: string): never {
  throw new Problem('saga-step-not-skippable', detail);
}
