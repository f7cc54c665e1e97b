import { currentPrincipal } from '@tradewind/chassis/acting.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { handleBatch } from '../../aggregates/runtime/batch.ts';
import { AggregateExecutor } from '../../aggregates/runtime/executor.ts';
import { admitCall } from '../../workers/runtime/admit-call.ts';
import type { EarlyBegins } from '../../workers/runtime/early-begins.ts';
import { workerErrors } from '../../workers/runtime/errors.ts';
import { callWorker, hasActedOutside, recordEnd, rollBackUnanswered } from '../../workers/runtime/outside-calls.ts';
import type { Slots } from '../../workers/runtime/slots.ts';
import type { Suspects } from '../../workers/runtime/suspects.ts';
import { toExecutedStep, toRecordedStep } from './answers.ts';
import { isCancelledBeforeUndo } from './cancellation.ts';
import { begunCommandOf, blameBegun, type Delivered, type DispatchContext } from './delivered.ts';
import { findReceipt, mayHaveLostReceipt, watchReceipts } from './find-receipt.ts';
import { checkNotBegunElsewhere, explainUnseenStep, keepAsDone } from './moved-steps.ts';
import { NO_RECEIPT, type StoredReceipt } from './receipt-store.ts';
import { decideCommand, decideCompensation, type ReceiptDecision, type RecordedAnswer } from './receipt.ts';
import { isAnsweredSince, recordRepeat } from './repeats.ts';
import type { Step } from './shared-commits/draft.ts';
import { commitStep } from './shared-commits/shared-commits.ts';
import { conflictIfHandled, isInInbox, isTakenByHandler, traceStep } from './takeover.ts';

// This file is the way of a command from its queue to its answer, from top to bottom:
// 1. receive, 2. look for a receipt, 3. load, 4. decide, 5. commit, 6. answer.
// A compensation goes the same way, with the receipt of the command that it undoes. docs/start/glossary.md has the terms.

/** With shared commits, `early` has the calls whose beginning the sender's commit has already put into their receipts. */
type Service = DispatchContext & { slots: Slots; suspects: Suspects; early: EarlyBegins | undefined };

/** Why a compensation cannot be handled yet: its command may still run or is set aside, or has begun and must be finished. */
type UnfinishedCommand = { type: 'running' } | Extract<ReceiptDecision, { type: 'finish' }>;

/**
 * 1. Receive. A worker's command first takes a slot, so that copies of a slow command do not crowd out other commands.
 * If this function returns, the message is acknowledged. If it throws, the queue delivers the message again.
 */
export async function handleCommand(
  service: Service,
  delivered: Delivered,
  envelope: Envelope,
  queue: string,
): Promise<void> {
  const handle = () => handleInTurn(service, delivered, queue);
  const { executor } = delivered;
  if (executor instanceof AggregateExecutor && isLikelyNew(delivered) && !delivered.inbox)
    return handleWithOthers(service, executor, delivered);
  if (!executor.actsOutside) return handle();
  if ((await service.slots.take(envelope, handle)) === 'handled') return;
  // The first copy may only be waiting for a limit, so this one is no sign of a slow call. It stays in the queue.
  if (delivered.limit) throw delivered.limit.postponed();
  service.calls.noteResent(envelope.id);
}

/** The commands that wait for one aggregate share a commit: see batch.ts. One that is alone goes on with step 2. */
async function handleWithOthers(service: Service, executor: AggregateExecutor, delivered: Delivered): Promise<void> {
  await executor.inBatch(
    { ...delivered, lineage: { ...delivered.lineage, ...currentPrincipal() } },
    {
      alone: () => withReceipt(service, delivered),
      together: (all) => handleBatch(service, executor, all, (step) => commit(service, step)),
    },
  );
}

/**
 * The commands for one aggregate take turns. A compensation first finishes a command that has begun. It does that outside
 * of its turn, so that a worker that hangs holds up no aggregate.
 */
async function handleInTurn(service: Service, delivered: Delivered, queue: string): Promise<void> {
  const { command, executor, lineage, receiptId } = delivered;
  for (;;) {
    const unfinished = await executor.inTurn(command, lineage, () => withReceipt(service, delivered));
    if (!unfinished) return;
    if (unfinished.type === 'running') break;
    let isSetAside = false;
    const finish = async () => {
      const begun = begunCommandOf(service, delivered, unfinished.command);
      const left = await withReceipt(service, begun, false).catch((error: unknown) =>
        Promise.reject(blameBegun(begun, error)),
      );
      isSetAside = left !== undefined;
    };
    if (!(await service.slots.lend(queue, receiptId, finish)) || isSetAside) break;
  }
  throw workerErrors.error('worker-unavailable', `the compensation waits for the worker that runs for ${receiptId}`);
}

/**
 * 2. Look for a receipt. Most commands are new, so the first attempt assumes that there is none, and its commit checks
 * that. The commit of a repeated command conflicts, and the next attempt reads the receipt.
 */
async function withReceipt(
  service: Service,
  delivered: Delivered,
  mayBeNew = isLikelyNew(delivered),
): Promise<UnfinishedCommand | undefined> {
  const { context, early } = service;
  try {
    if (early) delivered.begun = await early.settleFor(delivered);
    const assumed = mayBeNew ? (delivered.begun ?? NO_RECEIPT) : undefined;
    const result = await retryOnConflict(context.runtime, (again) => {
      const attempted =
        assumed && !again ? attemptAsNew(service, delivered, assumed) : readAndAttempt(service, delivered, again);
      return delivered.inbox ? attempted.catch(conflictIfHandled) : attempted;
    });
    return result === 'already-handled' ? undefined : result;
  } finally {
    delivered.limit?.release();
    rollBackUnanswered(delivered);
    // An early beginning that was recorded during this attempt must not let a later delivery skip the receipt.
    if (!delivered.compensation) early?.forget(delivered.receiptId);
    if (delivered.executor.actsOutside) await service.suspects.release(delivered);
  }
}

/** A worker that replaces a handler reads the inbox before its call, since only the commit after the call would meet the row. */
function attemptAsNew(service: Service, delivered: Delivered, assumed: StoredReceipt) {
  const { inbox, executor } = delivered;
  if (!inbox || !executor.actsOutside) return attempt(service, delivered, assumed, false);
  return isInInbox(service, inbox).then((isHandled) =>
    isHandled ? readAndAttempt(service, delivered, false) : attempt(service, delivered, assumed, false),
  );
}

/** A worker with limits reads the receipt first, so that a repeated command does not wait for them. */
function isLikelyNew(delivered: Delivered): boolean {
  const { compensation, limit } = delivered;
  return !compensation && !limit && !mayHaveLostReceipt(delivered);
}

/** Reads the receipt, and what a hand-written handler has left in its place: see takeover.ts. */
async function readAndAttempt(
  service: Service,
  delivered: Delivered,
  reloads: boolean,
): Promise<UnfinishedCommand | undefined> {
  const stored = await findReceipt(service, delivered);
  if (!delivered.compensation && isCancelledBeforeUndo(stored.receipt, delivered.time)) return undefined;
  if (await isTakenByHandler(service, delivered, stored)) return void (await recordEnd(service, delivered.receiptId));
  return attempt(service, delivered, await traceStep(service, delivered, stored), reloads);
}

/**
 * A repeated command is recognised here, and has no second effect. Its sender may have missed the first answer, so the
 * answer in its receipt is committed once more.
 */
async function attempt(
  service: Service,
  delivered: Delivered,
  stored: StoredReceipt,
  reloads: boolean,
): Promise<UnfinishedCommand | undefined> {
  const { compensation, receiptId } = delivered;
  const { calls } = service;
  const decision = compensation ? decideCompensation(stored.receipt, compensation) : decideCommand(stored.receipt);
  // No compensation waits for a confined call, which cannot commit once the receipt has changed.
  if (!stored.receipt.confined && compensation && (await calls.mayBeRunning(receiptId, stored.receipt.runners)))
    return { type: 'running' };
  const rejection = rejectIfMoved(service, delivered, stored);
  if (rejection) return void (await commit(service, await rejection));
  if (decision.type === 'finish') return decision;
  // A call that was running when its command was withdrawn may have had its effect. Its result is recorded then.
  if (decision.type === 'answer' && !(decision.answer.withdrawn && hasActedOutside(delivered)))
    return void (await answerAsRecorded(service, delivered, stored, decision.answer));
  return execute(service, delivered, stored, reloads);
}

/** Commits the answer that follows from a receipt. The copies that have piled up get one answer together. */
async function answerAsRecorded(service: Service, delivered: Delivered, stored: StoredReceipt, answer: RecordedAnswer) {
  const [id, now] = [delivered.lineage.causationid, service.context.runtime.clock.now()];
  if (!delivered.executed && isAnsweredSince(stored.receipt, { id, time: delivered.time }, now)) return;
  const stamped = { ...stored, receipt: recordRepeat(stored.receipt, id, now) };
  await commit(service, await toRecordedStep(service, delivered, stamped, answer));
}

/**
 * Returns the rejection of a compensation whose step another part has done. Its saga then waits for a person.
 * @throws as `checkNotBegunElsewhere`
 */
function rejectIfMoved(service: Service, delivered: Delivered, stored: StoredReceipt): Promise<Step> | undefined {
  const { compensation, undone, handling } = delivered;
  if (!compensation) return void checkNotBegunElsewhere(stored.receipt, handling);
  const parts = { ofStep: service.handlings.get(undone?.type ?? ''), ofUndo: handling };
  const why = explainUnseenStep(stored.receipt, compensation, parts);
  if (!why) return undefined;
  const kept = { ...stored, receipt: keepAsDone(stored.receipt) };
  return toRecordedStep(service, delivered, kept, { outcome: 'rejected', detail: `command-moved: ${why}` });
}

/** Runs the user's code for a command that is taken to be new. `decide` is pure, so running it for a repeat does no harm. */
async function execute(
  service: Service,
  delivered: Delivered,
  stored: StoredReceipt,
  reloads: boolean,
): Promise<UnfinishedCommand | undefined> {
  const { command, executor, lineage, executed } = delivered;
  if (executor instanceof AggregateExecutor) {
    // 3. Load the aggregate's state: from the cache, or from the store after a conflict.
    const loaded = await executor.loadFor(command, { lineage, fresh: reloads });
    // 4. Decide: the user's `decide` returns events, or refuses.
    const execution = await executor.decide(command, loaded, lineage);
    return void (await commit(service, toExecutedStep(service, delivered, stored, execution)));
  }
  // A worker has no state to load. A command that may have killed processes is judged first: see suspects.ts.
  const screened = executed ? stored : await service.suspects.screen(delivered, stored);
  if (screened) return call(service, delivered, screened, reloads);
  // The command is set aside. Its dead letter stands for this copy, and its compensation waits for the redrive.
  return delivered.isBeingUndone && { type: 'running' };
}

/** A worker's call waits for the pause after a failure, for its limits, and while a suspect runs alone. */
async function call(
  service: Service,
  delivered: Delivered,
  stored: StoredReceipt,
  reloads: boolean,
): Promise<UnfinishedCommand | undefined> {
  // After a wait the receipt is read again, since a compensation may have come, with nothing to undo.
  if (!delivered.executed && (await admitCall(service, delivered, stored.receipt)) === 'waited')
    return readAndAttempt(service, delivered, reloads);
  // A call is noted in the receipt before it begins. For a repeated command that note conflicts, so no call is made.
  const isOutdated = watchReceipts(service);
  const called = await callWorker(service, delivered, await admit(service, delivered, stored), reloads);
  if (isOutdated()) return readAndAttempt(service, delivered, true);
  return void (await commit(service, toExecutedStep(service, delivered, called.stored, called.execution)));
}

/** @throws as `Suspects.admit`. A call that was recorded early, and does not begin, must not look like a death. */
async function admit(service: Service, delivered: Delivered, stored: StoredReceipt): Promise<StoredReceipt> {
  if (delivered.executed || !delivered.executor.actsOutside) return stored;
  try {
    return await service.suspects.admit(delivered, stored);
  } catch (error) {
    if (stored === delivered.begun)
      await service.receipts.save(delivered.receiptId, stored, {}).catch(() => recordEnd(service, delivered.receiptId));
    throw error;
  }
}

/**
 * 5. Commit the events and the receipt, and a worker's own writes, all or none. The commit conflicts if the stream or the
 * receipt has changed meanwhile, and step 2 then begins again.
 *
 * 6. Answer. The events are the answer: the saga reads them from the log. A shared commit
 * also hands them to the saga at once.
 */
function commit({ context }: Service, step: Step): Promise<void> {
  return commitStep(context, step);
}
