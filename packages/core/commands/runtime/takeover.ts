import { storeErrors } from '@tradewind/event-store/port.ts';
import { BY_HANDLER, replacesHandler, type Handling } from '../handling.ts';
import { inboxRowOf, type Delivered, type DispatchContext, type InboxRow } from './delivered.ts';
import type { Reading } from './life-cycle.ts';
import type { StoredReceipt } from './receipt-store.ts';
import { OVERTAKEN, type Receipt, type RecordedAnswer } from './receipt.ts';

// A hand-written handler leaves inbox rows and events, but no receipts. This file reads those traces for a part with
// `replaces: 'handler'`. Such a part writes inbox rows too, so a handler beside it or after it repeats nothing.

/** Stands for a handler whose step has left nothing that a declared part could undo. Only a handler can undo it. */
const UNTRACED: Handling = { part: 'hand-written handler', replaces: BY_HANDLER.part };
const ACCEPTED: RecordedAnswer = { outcome: 'accepted' };

/** Whether a handler has taken this message, so that its events were the answer. */
export async function isTakenByHandler(
  service: DispatchContext,
  { compensation }: Delivered,
  { stored: { receipt }, isInInbox }: Pick<Reading, 'stored' | 'isInInbox'>,
): Promise<boolean> {
  const answer = compensation ? receipt.undone?.[compensation.id] : receipt.answer;
  // A compensation waits until its begun command has an answer in the receipt.
  if (answer || (!compensation && receipt.awaitedBy)) return false;
  if (isInInbox) return true;
  // If an operator has skipped a handler's compensation, the notice is in a receipt of the compensation's own.
  return compensation !== undefined && (await service.receipts.find(compensation.id)).receipt.answer !== undefined;
}

/** Turns the error of a commit that has met its inbox row into a conflict, after which receipt and inbox are read. */
export function conflictIfHandled(error: unknown): never {
  throw storeErrors.is(error, 'already-handled') ? storeErrors.error('stream-conflict', error.message) : error;
}

/**
 * Completes the receipt that a compensation has found by what a handler has done for its step. A step without any trace gets
 * its inbox row, so that no handler does it after its compensation.
 * @throws CodedError `stream-conflict` · `already-handled` if the step is done meanwhile
 */
export async function traceStep(
  service: DispatchContext,
  delivered: Delivered,
  stored: StoredReceipt,
): Promise<StoredReceipt> {
  const { undone, handling, executor, receiptId } = delivered;
  const { receipt } = stored;
  if (!undone || !mayBeOfHandler(receipt, delivered)) return stored;
  const takesOver = replacesHandler(handling);
  const row = inboxRowOf(service, undone.type, receiptId);
  // The inbox is read before the stream, so the events of a step that has its row are found.
  const isHandled = await isInInbox(service, row);
  const found = takesOver ? await findAnswer(service, delivered, isHandled) : undefined;
  if (found) return { ...stored, receipt: withAnswer(receipt, found, BY_HANDLER) };
  if (isHandled) return { ...stored, receipt: withAnswer(receipt, ACCEPTED, UNTRACED) };
  if (!takesOver || showsOutcome(receipt)) return stored;
  // Inbox rows are pruned, and a worker has no stream to look into. So it gets the compensation, as the handler did.
  return barStep(service, row, stored, withAnswer(receipt, executor.actsOutside ? ACCEPTED : OVERTAKEN, handling));
}

/** Whether a receipt has an answer, or a call that will get one before its compensation runs. */
function showsOutcome({ answer, begun, confined }: Receipt): boolean {
  return answer !== undefined || (begun !== undefined && !confined);
}

export async function isInInbox({ context }: DispatchContext, { consumer, messageId }: InboxRow): Promise<boolean> {
  return (await context.store.findHandled?.(consumer, [messageId]))?.length === 1;
}

/** A handler may have done a step unless a declared part has answered it. The answer by an operator's notice proves nothing. */
function mayBeOfHandler({ answer, begun, by, undone }: Receipt, { compensation, handling }: Delivered): boolean {
  if (!compensation || undone?.[compensation.id]) return false;
  if (answer && !answer.withdrawn) return by?.part === UNTRACED.part;
  return replacesHandler(handling) || !begun;
}

async function findAnswer(
  { receipts }: DispatchContext,
  { executor, command, lineage, receiptId }: Delivered,
  isHandled: boolean,
): Promise<RecordedAnswer | undefined> {
  if (!executor.findWriteOf) return isHandled ? ACCEPTED : undefined;
  const write = await executor.findWriteOf(receiptId, command, lineage);
  return write && receipts.toRecorded(write);
}

function withAnswer({ undone, runners, backoff }: Receipt, answer: RecordedAnswer, by: Handling | undefined): Receipt {
  return { answer, by, ...(undone && { undone }), ...(runners && { runners }), ...(backoff && { backoff }) };
}

async function barStep(
  { receipts }: DispatchContext,
  inbox: InboxRow,
  stored: StoredReceipt,
  receipt: Receipt,
): Promise<StoredReceipt> {
  const { store, effects } = receipts.toAppend(inbox.messageId, stored, receipt);
  await store.append([], { ...effects, inbox });
  return { revision: stored.revision + 1, receipt };
}
