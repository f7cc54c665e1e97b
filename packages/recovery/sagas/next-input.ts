import { SAGA_LOST } from '@tradewind/declaration/commands/engine-events.ts';
import type { SagaDefinition } from '@tradewind/sagas/definition.ts';
import { underway, type PendingStep, type SagaState, type Underway } from '@tradewind/sagas/domain/state.ts';
import { transition, type SagaInput, type SagaRules } from '@tradewind/sagas/domain/transition.ts';
import { wasSent, type Trace } from './trace.ts';

export interface Rules extends SagaRules {
  steps: SagaDefinition['steps'];
  /** Returns the id of the command that the saga has sent for a pending step. */
  commandIdOf(saga: Underway, pending: PendingStep): string;
}

export interface NextInput {
  input: SagaInput;
  /** The answer that the input comes from, if any. */
  trace?: Trace;
}

const CANCEL: SagaInput = { type: 'cancel', reason: SAGA_LOST, detail: 'its cancellation was lost in a restore' };

/**
 * Returns the next input that a saga has missed, judging by its commands and its participants' events. If a running
 * saga has sent a compensation, the commit that cancelled it was lost. It is then told of the steps that were done, and
 * is cancelled again instead of being confirmed.
 */
export function findNextInput(saga: SagaState, traces: Trace[], rules: Rules): NextInput | undefined {
  const going = underway(saga);
  if (!going) return undefined;
  const wasCancelled = saga.status === 'running' && traces.some((each) => wasSent(each) && isCompensation(each, rules));
  const next = going.pending
    .flatMap((pending) => inputsFor(pending, going, traces, rules))
    .find(({ input }) => {
      const { events, conclusion } = transition(input, saga, rules);
      return events.length > 0 && !(wasCancelled && conclusion?.outcome === 'confirmed');
    });
  return next ?? (wasCancelled ? { input: CANCEL } : undefined);
}

function isCompensation({ step }: Trace, { steps }: Rules): boolean {
  const found = steps.get(step);
  return found?.kind === 'command' && found.undoes !== undefined;
}

function inputsFor(pending: PendingStep, saga: Underway, traces: Trace[], rules: Rules): NextInput[] {
  const { step } = pending;
  const answers = traces.flatMap((trace) =>
    trace.step === step && trace.input ? [{ input: trace.input, trace }] : [],
  );
  const { kind } = rules.ruleOf(step);
  if (kind === 'command') {
    const commandId = rules.commandIdOf(saga, pending);
    // A person may have resumed the saga after a compensation was rejected. Only the command id tells whether a
    // rejection answers the current command.
    return answers.filter(
      ({ input, trace }) => input.type === 'done' || trace.commandId === commandId || saga.status === 'running',
    );
  }
  // A waiting step is over if the saga has sent a later step's command. Otherwise its timer or its event will end it.
  const later = saga.stages.slice(saga.stages.findIndex((stage) => stage.includes(step)) + 1).flat();
  if (!traces.some((each) => wasSent(each) && later.includes(each.step))) return [];
  return [...answers, { input: { type: 'done', step } }];
}
