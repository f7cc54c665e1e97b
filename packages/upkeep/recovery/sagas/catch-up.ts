import { NO_STEP } from '@tradewind/core/sagas/domain/choose-step.ts';
import { suffixOf } from '@tradewind/core/sagas/domain/instance.ts';
import {
  outcomeOf,
  parentOf,
  pendingSteps,
  underway,
  type SagaState,
  type Underway,
} from '@tradewind/core/sagas/domain/state.ts';
import { joinChanges, type Change } from '@tradewind/core/sagas/runtime/changes.ts';
import { originOf } from '@tradewind/core/sagas/runtime/early-events.ts';
import { toTimer } from '@tradewind/core/sagas/runtime/nudges.ts';
import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { RECOVERY, type LoadedSaga, type SagaKind } from './kind.ts';
import { findNextInput, type NextInput, type Rules } from './next-input.ts';
import { reportStraySteps } from './stray-steps.ts';
import type { Evidence, Trace } from './trace.ts';
import { UndoneChildren } from './undone-children.ts';

/**
 * Gives an open saga the answers that it has missed, in one commit, and sends the commands that it then waits for. Only
 * resending the commands would not do: a hand-written participant may not answer a command a second time.
 * @param asksAgain whether to resend commands that are in no outbox or queue and have no answer, even if the saga has
 *   missed nothing.
 */
export async function catchUp(kind: SagaKind, saga: LoadedSaga, evidence: Evidence, asksAgain: boolean): Promise<void> {
  const { id, stream, version } = saga;
  const { change, steps, states, undone } = await replay(kind, saga, evidence);
  const after = (change?.after ?? saga).state;
  if (asksAgain) await markUnansweredInDoubt(kind, id, after, evidence.traces);
  const unsent = findUnsent(kind, id, after, evidence);
  const commands = unsent.map(({ task }) => task);
  if (change) {
    // The replay has also made commands for steps that are answered already. Of step commands, only the unsent are
    // kept.
    const tasks = [...commands, ...change.tasks.filter((task) => !isStepOf(kind, task))];
    await kind.append([change.write, ...change.ofSubject], { timers: change.timers, tasks });
    kind.repaired(id, 'continued', steps);
  } else if (asksAgain && commands.length > 0) {
    await kind.append([{ stream, expected: version, events: [] }], { tasks: commands });
    kind.repaired(
      id,
      'asked-again',
      unsent.map(({ step }) => step),
    );
  }
  reportUndone(kind, id, after, undone);
  reportCompensated(kind, id, after, evidence.traces);
  reportStraySteps(kind, saga, states, evidence.traces);
  await nudgeFamily(kind, id, after);
}

function reportUndone(kind: SagaKind, id: string, saga: SagaState, steps: string[]): void {
  if (steps.length > 0 && outcomeOf(saga) === 'confirmed')
    kind.lost(
      id,
      'effect',
      `The saga is confirmed, but the children of these steps are cancelled: ${steps.join(', ')}.`,
    );
}

/** A saga whose cancellation was lost can be confirmed before the answer to its compensation shows that. */
function reportCompensated(kind: SagaKind, id: string, saga: SagaState, traces: Trace[]): void {
  const steps = [...new Set(traces.filter((each) => kind.isCompensation(each)).map(({ step }) => step))];
  if (steps.length > 0 && outcomeOf(saga) === 'confirmed')
    kind.lost(id, 'effect', `The saga is confirmed, but a cancellation that was lost has sent: ${steps.join(', ')}.`);
}

/** Lets a saga look at its parent and its children again, since the log has none of the nudges between them. */
async function nudgeFamily(kind: SagaKind, id: string, saga: SagaState): Promise<void> {
  const { definition, parts } = kind;
  const hasFamily =
    parentOf(saga) ?? pendingSteps(saga).find(({ step }) => parts.commands.stepOf(step).kind === 'child');
  if (!hasFamily) return;
  const stamp = { now: parts.context.runtime.clock.now() };
  const timer = toTimer({ saga: definition.name, ids: [id] }, `${kind.streamOf(id)}/${RECOVERY}`, stamp);
  await kind.append([], { timers: { set: [timer] } });
}

async function replay(kind: SagaKind, saga: LoadedSaga, { traces, trigger }: Evidence) {
  const { definition, parts } = kind;
  const rules: Rules = {
    steps: definition.steps,
    ...parts.commands.rulesOf(saga.id, parts.context.runtime.clock.now()),
    commandIdOf: (going, pending) => parts.commands.idOf(saga.id, going, pending),
  };
  const steps: string[] = [];
  const states: SagaState[] = [];
  let change: Change | undefined;
  const apply = async ({ input, trace }: NextInput, envelope = trace?.envelope): Promise<Change> => {
    const occasion = { id: saga.id, ...causedBy(envelope), fresh: true };
    const next = await parts.changes.prepare(input, change?.after ?? saga, occasion);
    states.push(next.after.state);
    if ('step' in input && input !== NO_STEP) steps.push(input.step);
    return change ? joinChanges(change, next) : next;
  };
  if (trigger && saga.state.status === 'absent') {
    const input = { type: 'start' as const, input: kind.wrapInput(trigger.input), plan: definition.plan };
    change = await apply({ input }, trigger.envelope);
  }
  // An event that finds its saga by a key may suit several steps, and ends only one of them.
  const used = new Set(saga.events.map(({ causationid }) => causationid));
  const isUnused = ({ envelope, commandId }: Trace) => commandId !== undefined || !used.has(envelope.id);
  const children = new UndoneChildren(kind);
  for (;;) {
    const { state } = change?.after ?? saga;
    await children.read(state);
    const next = findNextInput(state, traces.filter(isUnused), rules, children.steps.length > 0);
    if (!next) return { change, steps, states, undone: children.steps };
    if (next.trace) used.add(next.trace.envelope.id);
    change = await apply(next);
  }
}

/**
 * Returns the commands to send again: those of pending steps, and of steps whose participant has lost its event, unless
 * they are in an outbox or a queue, or have an answer.
 */
function findUnsent(kind: SagaKind, id: string, saga: SagaState, { traces, lostSteps }: Evidence) {
  const going = underway(saga);
  if (!going) return [];
  const lost = going.status === 'compensating' ? [] : lostSteps.map((step) => ({ step, attempt: 1, resumed: 0 }));
  return [...lost, ...pendingSteps(saga)]
    .flatMap((pending) => kind.commandsFor(id, going, [pending]).map((task) => ({ step: pending.step, task })))
    .filter(({ task }) => !traces.some(({ commandId }) => commandId === task.envelope.id));
}

async function markUnansweredInDoubt(kind: SagaKind, id: string, saga: SagaState, traces: Trace[]): Promise<void> {
  const going = underway(saga);
  if (!going) return;
  for (const step of mayHaveRun(kind, going))
    if (!traces.some((each) => each.step === step && each.type === 'answer')) await kind.markInDoubt(id, going, step);
}

/** Returns the steps that may have had an effect, and that the saga may still have to compensate. */
export function mayHaveRun(kind: SagaKind, saga: Underway): string[] {
  // An empty list counts as done, but has sent nothing, and is in no stage.
  const staged = new Set(saga.stages.flat());
  const done = saga.done.map(({ step }) => step).filter((step) => staged.has(step));
  if (saga.status === 'running') return [...done, ...saga.pending.map(({ step }) => step)];
  const open = saga.stages.flat().filter((step) => !done.includes(step));
  return open.flatMap((step) => {
    const { undoes } = kind.commandStep(step) ?? {};
    return undoes === undefined ? [] : [undoes + suffixOf(step)];
  });
}

function isStepOf(kind: SagaKind, { envelope }: OutgoingTask): boolean {
  return [...kind.definition.steps.values()].some(
    (step) => step.kind === 'command' && envelope.type.startsWith(`${step.send.definition.type}.v`),
  );
}

function causedBy(envelope: Envelope | undefined) {
  return { cause: { causationid: envelope?.id ?? RECOVERY }, origin: envelope && originOf({ envelope }) };
}
