import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { Execution } from '../execution.ts';
import { toExecutedStep, toRecordedStep } from './answers.ts';
import type { Delivered, DispatchContext } from './delivered.ts';
import {
  afterBeginning,
  afterConflict,
  afterExecuting,
  afterReading,
  DONE,
  isEnding,
  type Begun,
  type CommandState,
  type Done,
  type Due,
  type Ending,
  type Executed,
  type Received,
  type Rejected,
  type Repeated,
} from './life-cycle.ts';
import { readReceipt } from './read-receipt.ts';
import { isAnsweredSince, recordRepeat } from './repeats.ts';
import { wakeCompensation } from './runners.ts';
import { commitStep } from './shared-commits/shared-commits.ts';
import { conflictIfHandled } from './takeover.ts';

// This file takes a command through the states of life-cycle.ts, whether an aggregate or a worker runs it.

/** What an aggregate or a worker does for one command. Each method may throw an `OutcomeError` that lets the command wait. */
export interface CommandActions {
  /** Asks whether a call may begin now, and notes it in the receipt. An aggregate needs neither. */
  begin?(due: Due): Promise<Begun | Rejected | Done>;
  /** Runs the user's code, or takes up the result that the state has kept. */
  execute(begun: Begun): Promise<Execution>;
  /** Throws if a refusal must not be committed yet. */
  checkRefusal?(executed: Executed): Promise<void>;
  /** Returns the error to throw for a commit that has failed. */
  explainFailedCommit?(executed: Executed, error: unknown): Promise<unknown>;
}

interface Handled {
  service: DispatchContext;
  delivered: Delivered;
  actions: CommandActions;
}

/** Takes a command to an ending. After a conflict, it begins again with the receipt. */
export async function handleCommand(handled: Handled, first: Received | Due): Promise<Ending> {
  const { service, delivered } = handled;
  const { runtime, store } = service.context;
  if (delivered.compensation) await service.workers.withdrawHandOver(delivered.receiptId);
  let state: CommandState = first;
  const attempt = async (isRetry: boolean): Promise<Ending> => {
    if (isRetry) state = afterConflict(state);
    const epoch = store.epoch?.();
    while (!isEnding(state)) {
      // After a restore, another receipt can have the same revision, and the commit would not conflict.
      if (state.name === 'executed' && store.epoch?.() !== epoch) return attempt(true);
      state = await advance(handled, state);
    }
    return state;
  };
  const ending = await retryOnConflict(runtime, (isRetry) =>
    delivered.inbox ? attempt(isRetry).catch(conflictIfHandled) : attempt(isRetry),
  );
  return ending === 'already-handled' ? DONE : ending;
}

/** Does the work of one state. @returns the next state */
function advance(handled: Handled, state: Exclude<CommandState, Ending>): Promise<CommandState> | CommandState {
  const { service, delivered, actions } = handled;
  switch (state.name) {
    case 'received':
      return readReceipt(service, delivered, state).then((reading) =>
        afterReading(state, reading, delivered.compensation),
      );
    case 'due':
      return actions.begin?.(state) ?? afterBeginning(state);
    case 'begun':
      return actions
        .execute(state)
        .then((execution) => afterExecuting(state, execution, delivered.executor.actsOutside));
    case 'executed':
      return commitExecution(handled, state);
    case 'repeated':
      return answerAgain(handled, state);
    case 'rejected':
      return commitRejection(handled, state);
  }
}

/**
 * Commits the events and the receipt, and a worker's own writes, all or none. The events are the answer: the saga reads them from
 * the log. A shared commit also hands them to the saga at once.
 */
async function commitExecution({ service, delivered, actions }: Handled, executed: Executed): Promise<Done> {
  if (executed.execution.refusal) await actions.checkRefusal?.(executed);
  try {
    const step = toExecutedStep(service, delivered, executed, executed.execution);
    await commitStep(service.context, step);
  } catch (error) {
    throw (await actions.explainFailedCommit?.(executed, error)) ?? error;
  }
  wakeCompensation(service, executed.stored.receipt);
  return DONE;
}

/** The sender of a duplicate may have missed the first answer, so that is committed again. Copies that have piled up get one answer together. */
async function answerAgain({ service, delivered }: Handled, repeated: Repeated): Promise<Done> {
  const { stored, answer, result } = repeated;
  const { lineage, time, undone, receiptId } = delivered;
  const id = lineage.causationid;
  const now = service.context.runtime.clock.now();
  if (!result && isAnsweredSince(stored.receipt, { id, time }, now)) return DONE;
  const stamped = { ...repeated, stored: { ...stored, receipt: recordRepeat(stored.receipt, id, now) } };
  await commitStep(service.context, await toRecordedStep(service, delivered, stamped, answer));
  if (undone && !stored.receipt.answer) releaseOvertaken(service, undone.type, receiptId);
  return DONE;
}

/** A command that its compensation has overtaken may wait in a backlog, and need not any more. */
function releaseOvertaken({ context, executors }: DispatchContext, type: string, commandId: string): void {
  context.backlogs?.of(executors.get(type)?.command.queue ?? '')?.recheck(commandId);
}

async function commitRejection({ service, delivered }: Handled, rejected: Rejected): Promise<Done> {
  const answer = { outcome: 'rejected', detail: rejected.detail } as const;
  await commitStep(service.context, await toRecordedStep(service, delivered, rejected, answer));
  return DONE;
}
