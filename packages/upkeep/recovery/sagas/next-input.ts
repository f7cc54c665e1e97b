import { SAGA_LOST } from '@tradewind/core/commands/engine-events.ts';
import type { SagaDefinition } from '@tradewind/core/sagas/definition.ts';
import { NO_STEP } from '@tradewind/core/sagas/domain/choose-step.ts';
import { flowOf, hasTrait } from '@tradewind/core/sagas/domain/flow.ts';
import { baseOf, names, roundOf, withoutItem } from '@tradewind/core/sagas/domain/instance.ts';
import { underway, type PendingStep, type SagaState, type Underway } from '@tradewind/core/sagas/domain/state.ts';
import { transition, type SagaInput, type SagaRules } from '@tradewind/core/sagas/domain/transition.ts';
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

/** It also applies to a child that waits for its parent, since only the parent can have cancelled that. */
const CANCEL: SagaInput = {
  type: 'cancel',
  isDecided: true,
  reason: SAGA_LOST,
  detail: 'its cancellation was lost in a restore',
};

/**
 * Returns the next input that a saga has missed, judging by its commands and its participants' events. If a running
 * saga has sent a compensation, the commit that cancelled it was lost. It is then told of the steps that were done, and
 * is cancelled again instead of being confirmed.
 * @param hasUndoneChild whether a child that the saga has as done is cancelled, which counts as a compensation.
 */
export function findNextInput(
  saga: SagaState,
  traces: Trace[],
  rules: Rules,
  hasUndoneChild: boolean,
): NextInput | undefined {
  const going = underway(saga);
  if (!going) return undefined;
  const wasCancelled = saga.status === 'running' && showsCancellation(traces, rules, hasUndoneChild);
  // Another restore can take an unpublished answer away unnoticed, so the saga waits until the log brings it.
  const usable = hasGoneOn(going, traces, rules) ? traces : traces.filter(({ isUnpublished }) => !isUnpublished);
  const inputs = going.pending.flatMap((pending) => inputsFor(pending, going, usable, rules));
  // A rejection comes last, since each answer before it may have let a further item of a list be sent.
  const cancels = ({ input }: NextInput) =>
    going.plan.flow !== undefined && input.type === 'rejected' && !input.tolerable;
  // The log may have only the first events of the saga's last commit. Any input makes it decide the rest again.
  const unfinished = going.plan.flow ? [{ input: NO_STEP }] : [];
  const next = [...unfinished, ...inputs.filter((each) => !cancels(each)), ...inputs.filter(cancels)].find(
    ({ input }) => {
      const { events, conclusion } = transition(input, saga, rules);
      return events.length > 0 && !(wasCancelled && conclusion?.outcome === 'confirmed');
    },
  );
  return next ?? (wasCancelled ? { input: CANCEL } : undefined);
}

/** Whether the saga has sent a command that its state does not know of yet. */
function hasGoneOn({ status, done, pending }: Underway, traces: Trace[], rules: Rules): boolean {
  const known = [...done, ...pending];
  return traces
    .filter((each) => wasSent(each) && (status !== 'compensating' || isCompensation(each, rules)))
    .some((each) => !known.some(({ step }) => names(each.step, step)));
}

/** A saga that has sent a step after its confirmation was not cancelled, whatever has become of its children. */
function showsCancellation(traces: Trace[], rules: Rules, hasUndoneChild: boolean): boolean {
  const sent = traces.filter(wasSent);
  if (sent.some((each) => isCompensation(each, rules))) return true;
  return hasUndoneChild && !sent.some(({ step }) => rules.steps.get(baseOf(step))?.afterwards);
}

function isCompensation({ step }: Trace, { steps }: Rules): boolean {
  const found = steps.get(baseOf(step));
  return found?.kind === 'command' && found.undoes !== undefined;
}

function inputsFor(pending: PendingStep, saga: Underway, traces: Trace[], rules: Rules): NextInput[] {
  const { step } = pending;
  const answers = traces.flatMap((trace) =>
    names(trace.step, step) && trace.input ? [{ input: trace.input, trace }] : [],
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
  if (!traces.some((each) => wasSent(each) && isLater(each.step, step, saga))) return [];
  // A child that may have been cancelled tells its outcome itself, unless the saga is being undone anyway.
  const isOpen = kind === 'child' && hasTrait(saga.plan, step, 'tolerated');
  if (isOpen && !traces.some((each) => wasSent(each) && isCompensation(each, rules))) return [];
  return [...answers, { input: { type: 'done', step } }];
}

function isLater(instance: string, than: string, { plan, stages }: Underway): boolean {
  const later = stages.slice(stages.findIndex((stage) => stage.includes(than)) + 1).flat();
  if (later.includes(withoutItem(instance))) return true;
  const { within } = flowOf(plan, than);
  return within !== undefined && flowOf(plan, instance).within === within && roundOf(instance) > roundOf(than);
}
