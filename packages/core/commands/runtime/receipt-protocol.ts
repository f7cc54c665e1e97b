import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { toRecordedStep } from './answers.ts';
import { isCancelledBeforeUndo } from './cancellation.ts';
import type { Delivered, DispatchContext } from './delivered.ts';
import { findReceipt, mayHaveLostReceipt } from './find-receipt.ts';
import { checkNotBegunElsewhere, explainUnseenStep, keepAsDone } from './moved-steps.ts';
import type { StoredReceipt } from './receipt-store.ts';
import { decideCommand, decideCompensation, type ReceiptDecision, type RecordedAnswer } from './receipt.ts';
import { isAnsweredSince, recordRepeat } from './repeats.ts';
import { recordEnd } from './runners.ts';
import type { Step } from './shared-commits/draft.ts';
import { commitStep } from './shared-commits/shared-commits.ts';
import { conflictIfHandled, isTakenByHandler, traceStep } from './takeover.ts';

// This file has the steps by which a command has one effect, whichever part runs it. The way of a command, from top to bottom,
// is in handle-command.ts of aggregates/runtime and of workers/runtime. A compensation goes the same way, with the receipt of
// the command that it undoes. docs/start/glossary.md has the terms.

/** How an attempt has ended. A compensation is not handled while its command may be `running`, or has begun and must `finish`. */
export type Ending = { type: 'handled' } | { type: 'running' } | Extract<ReceiptDecision, { type: 'finish' }>;

export const HANDLED = { type: 'handled' } as const;

/** Most commands are new, so the first attempt assumes that there is no receipt, and its commit checks that. */
export function isLikelyNew(delivered: Delivered): boolean {
  return !delivered.compensation && !mayHaveLostReceipt(delivered);
}

/**
 * Repeats an attempt while its commit conflicts, as it does if the stream or the receipt has changed meanwhile.
 * @param attempt is told whether it follows a conflict, so that it must read everything again
 */
export async function untilCommitted(
  service: DispatchContext,
  { compensation, receiptId, inbox }: Delivered,
  attempt: (again: boolean) => Promise<Ending>,
): Promise<Ending> {
  if (compensation) await service.workers.withdrawEarlyBegin(receiptId);
  const ending = await retryOnConflict(service.context.runtime, (again) =>
    inbox ? attempt(again).catch(conflictIfHandled) : attempt(again),
  );
  return ending === 'already-handled' ? HANDLED : ending;
}

/**
 * Decides by its receipt whether a command is to run. A repeated command is recognised here, and has no second effect. Its sender
 * may have missed the first answer, so the answer in its receipt is committed once more.
 * @param assumed saves reading the receipt
 */
export async function consultReceipt(
  service: DispatchContext,
  delivered: Delivered,
  assumed: StoredReceipt | undefined,
): Promise<Ending | { type: 'execute'; stored: StoredReceipt }> {
  const { compensation } = delivered;
  const stored = assumed ?? (await readReceipt(service, delivered));
  if (!stored) return HANDLED;
  const decision = compensation ? decideCompensation(stored.receipt, compensation) : decideCommand(stored.receipt);
  if (compensation && (await mayBeRunning(service, delivered, stored))) return { type: 'running' };
  const rejection = rejectIfMoved(service, delivered, stored);
  if (rejection) return commit(service, await rejection);
  if (decision.type === 'finish') return decision;
  if (decision.type === 'execute' || replacesWithdrawal(delivered, decision.answer)) return { type: 'execute', stored };
  return answerAsRecorded(service, delivered, stored, decision.answer);
}

/**
 * Commits the events and the receipt, and a worker's own writes, all or none. The events are the answer: the saga reads them from
 * the log. A shared commit also hands them to the saga at once.
 */
export async function commit({ context }: DispatchContext, step: Step): Promise<Ending> {
  await commitStep(context, step);
  return HANDLED;
}

/**
 * Reads the receipt, and what a hand-written handler has left in its place: see takeover.ts.
 * @returns undefined if the message needs no answer
 */
async function readReceipt(service: DispatchContext, delivered: Delivered): Promise<StoredReceipt | undefined> {
  const stored = await findReceipt(service, delivered);
  if (!delivered.compensation && isCancelledBeforeUndo(stored.receipt, delivered.time)) return undefined;
  if (await isTakenByHandler(service, delivered, stored)) return void (await recordEnd(service, delivered.receiptId));
  return traceStep(service, delivered, stored);
}

/** No compensation waits for a confined call, which cannot commit once the receipt has changed. */
async function mayBeRunning({ workers }: DispatchContext, { receiptId }: Delivered, { receipt }: StoredReceipt) {
  return !receipt.confined && workers.calls.mayBeRunning(receiptId, receipt.runners);
}

/** A call that was running when its command was withdrawn may have had its effect. Its result is recorded then. */
function replacesWithdrawal({ executed, confined }: Delivered, answer: RecordedAnswer): boolean {
  return answer.withdrawn === true && executed !== undefined && !confined;
}

/** Commits the answer that follows from a receipt. The copies that have piled up get one answer together. */
async function answerAsRecorded(
  service: DispatchContext,
  delivered: Delivered,
  stored: StoredReceipt,
  answer: RecordedAnswer,
) {
  const [id, now] = [delivered.lineage.causationid, service.context.runtime.clock.now()];
  if (!delivered.executed && isAnsweredSince(stored.receipt, { id, time: delivered.time }, now)) return HANDLED;
  const stamped = { ...stored, receipt: recordRepeat(stored.receipt, id, now) };
  await commit(service, await toRecordedStep(service, delivered, stamped, answer));
  if (delivered.undone && !stored.receipt.answer) releaseOvertaken(service, delivered.undone.type, delivered.receiptId);
  return HANDLED;
}

/** A command that its compensation has overtaken may wait in a backlog, and need not any more. */
function releaseOvertaken({ context, executors }: DispatchContext, type: string, commandId: string): void {
  context.backlogs?.of(executors.get(type)?.command.queue ?? '')?.recheck(commandId);
}

/**
 * Returns the rejection of a compensation whose step another part has done. Its saga then waits for a person.
 * @throws as `checkNotBegunElsewhere`
 */
function rejectIfMoved(
  service: DispatchContext,
  delivered: Delivered,
  stored: StoredReceipt,
): Promise<Step> | undefined {
  const { compensation, undone, handling } = delivered;
  if (!compensation) return void checkNotBegunElsewhere(stored.receipt, handling);
  const parts = { ofStep: service.handlings.get(undone?.type ?? ''), ofUndo: handling };
  const why = explainUnseenStep(stored.receipt, compensation, parts);
  if (!why) return undefined;
  const kept = { ...stored, receipt: keepAsDone(stored.receipt) };
  return toRecordedStep(service, delivered, kept, { outcome: 'rejected', detail: `command-moved: ${why}` });
}
