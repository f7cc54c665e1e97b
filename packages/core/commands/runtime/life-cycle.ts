import type { WireMessage } from '@tradewind/messages/codec.ts';
import type { Execution } from '../execution.ts';
import { keepAsDone } from './moved-steps.ts';
import type { StoredReceipt } from './receipt-store.ts';
import { decideCommand, decideCompensation, type Compensation, type RecordedAnswer } from './receipt.ts';

// This file has the states of a command in the process that handles it, and the transitions between them. It does no I/O.
// The README of this folder draws them, and handle-command.ts does the work of each state. A compensation has the same
// states, and uses the receipt of the command that it undoes.

export type CommandState = Received | Due | Begun | Executed | Repeated | Rejected | Ending;

/** The receipt must be read. */
export interface Received {
  name: 'received';
  /** Whether a commit has conflicted, so that cached states must not be used. */
  isRetry: boolean;
  result?: CallResult | undefined;
}

/** What is known of a command once its receipt was read, or assumed. */
interface Known {
  stored: StoredReceipt;
  /** Whether a hand-written handler's inbox has the message already, so that the commit must not add it. */
  isInInbox: boolean;
  isRetry: boolean;
  result?: CallResult | undefined;
}

/** The receipt has no answer, so the command is to run. */
export interface Due extends Known {
  name: 'due';
  /** Whether the sender's commit has noted in the receipt that this process begins the call. */
  isHandedOver: boolean;
}

/** Nothing holds the command back, and the receipt names a worker's call. The user's code runs next. */
export interface Begun extends Known {
  name: 'begun';
  /** Whether no earlier call for the command may have had an effect. */
  isOnlyCall: boolean;
}

/** The user's code has returned, and its events must be committed with the receipt. */
export interface Executed extends Omit<Begun, 'name'> {
  name: 'executed';
  execution: Execution;
}

/** The receipt gives the answer, and the user's code is not asked. */
export interface Repeated extends Known {
  name: 'repeated';
  answer: RecordedAnswer;
}

/** The runtime refuses the command, and the user's code is not asked. */
export interface Rejected extends Known {
  name: 'rejected';
  detail: string;
}

/** The message needs nothing more, and is acknowledged. */
export interface Done {
  name: 'done';
}

/** A compensation cannot go on before its command has ended. */
export interface Blocked {
  name: 'blocked';
  /** The command, if it has begun and no process runs it any more. It must run again. */
  unfinished?: WireMessage;
}

export type Ending = Done | Blocked;

/** The result of a worker's call. It outlasts a conflict, so that the worker is not called again. */
export interface CallResult {
  execution: Execution;
  /** Whether the call has had no effect outside of its transaction, and so can still be rolled back whole. */
  isConfined: boolean;
}

/** What the reading of a receipt has found. */
export interface Reading {
  stored: StoredReceipt;
  isInInbox: boolean;
  /** For a compensation: whether a call for its command may still run. */
  mayBeRunning: boolean;
  /** For a compensation whose step another part has done: why this part cannot undo it. */
  whyMoved: string | undefined;
}

export const RECEIVED: Received = { name: 'received', isRetry: false };
export const DONE: Done = { name: 'done' };

export function isEnding(state: CommandState): state is Ending {
  return state.name === 'done' || state.name === 'blocked';
}

/**
 * Skips the reading, since most commands are new. If this one is not, its next write conflicts.
 * @param isHandedOver whether `stored` is the receipt that the sender's commit has written
 */
export function assumeNew(stored: StoredReceipt, isHandedOver = false): Due {
  return { name: 'due', stored, isInInbox: false, isRetry: false, isHandedOver };
}

/**
 * Decides by its receipt whether a command is to run. A duplicate is recognised here.
 * @param reading is undefined if the message needs no answer
 */
export function afterReading(
  { isRetry, result }: Received,
  reading: Reading | undefined,
  compensation: Compensation | undefined,
): Due | Begun | Repeated | Rejected | Ending {
  if (!reading) return DONE;
  if (reading.mayBeRunning) return { name: 'blocked' };
  const { stored, isInInbox, whyMoved } = reading;
  const known = { stored, isInInbox, isRetry, result };
  if (whyMoved) {
    const kept = { ...stored, receipt: keepAsDone(stored.receipt) };
    return { ...known, name: 'rejected', stored: kept, detail: `command-moved: ${whyMoved}` };
  }
  const decision = compensation ? decideCompensation(stored.receipt, compensation) : decideCommand(stored.receipt);
  if (decision.type === 'finish') return { name: 'blocked', unfinished: decision.command };
  if (decision.type === 'answer' && !replacesWithdrawal(result, decision.answer))
    return { ...known, name: 'repeated', answer: decision.answer };
  return result ? { ...known, name: 'begun', isOnlyCall: false } : { ...known, name: 'due', isHandedOver: false };
}

/** A call that was running when its command was withdrawn may have had its effect. Its result is recorded then. */
function replacesWithdrawal(result: CallResult | undefined, answer: RecordedAnswer): boolean {
  return answer.withdrawn === true && result !== undefined && !result.isConfined;
}

/** @param stored the receipt as it is now, with the note of a worker's call */
export function afterBeginning(due: Due, stored = due.stored): Begun {
  const isOnlyCall = due.isHandedOver || !due.stored.receipt.begun;
  return { name: 'begun', stored, isInInbox: due.isInInbox, isRetry: due.isRetry, isOnlyCall };
}

export function reject({ isInInbox, isRetry }: Due, stored: StoredReceipt, detail: string): Rejected {
  return { name: 'rejected', stored, isInInbox, isRetry, detail };
}

/** @param actsOutside whether a worker has made the execution. An aggregate is pure, and simply decides again after a conflict. */
export function afterExecuting(begun: Begun, execution: Execution, actsOutside: boolean): Executed {
  const isConfined = begun.stored.receipt.confined === true;
  const result = begun.result ?? (actsOutside ? { execution, isConfined } : undefined);
  return { ...begun, name: 'executed', execution, result };
}

/** The stream or the receipt has changed since it was read. */
export function afterConflict(state: CommandState): Received {
  return { name: 'received', isRetry: true, result: isEnding(state) ? undefined : state.result };
}
