import { refuseIfExpired } from '../../retention/runtime/late-messages.ts';
import { isCancelledBeforeUndo } from './cancellation.ts';
import type { Delivered, DispatchContext } from './delivered.ts';
import type { Reading, Received } from './life-cycle.ts';
import { assumeLostReceipt } from './lost-receipts.ts';
import { checkNotBegunElsewhere, explainUnseenStep } from './moved-steps.ts';
import type { StoredReceipt } from './receipt-store.ts';
import type { Compensation } from './receipt.ts';
import { recordEnd } from './runners.ts';
import { isInInbox, isTakenByHandler, traceStep } from './takeover.ts';

/** Whether a command may be assumed to be new. The lack of a receipt shows that only if retention cannot have deleted one. */
export function isLikelyNew({ compensation, oldSince }: Delivered): boolean {
  return !compensation && oldSince === undefined;
}

/**
 * Reads a command's receipt, and what a hand-written handler has left in its place: see takeover.ts.
 * @returns undefined if the message needs no answer
 * @throws as `refuseIfExpired`, `assumeLostReceipt` and `checkNotBegunElsewhere`
 */
export async function readReceipt(
  service: DispatchContext,
  delivered: Delivered,
  { result }: Received,
): Promise<Reading | undefined> {
  const { compensation, inbox } = delivered;
  const stored = await findReceipt(service, delivered, result !== undefined);
  if (!compensation && isCancelledBeforeUndo(stored.receipt, delivered.time)) return undefined;
  const found = { stored, isInInbox: inbox !== undefined && (await isInInbox(service, inbox)) };
  if (inbox && (await isTakenByHandler(service, delivered, found))) {
    await recordEnd(service, delivered.receiptId);
    return undefined;
  }
  if (compensation) return { ...found, ...(await readStep(service, delivered, stored, compensation)) };
  checkNotBegunElsewhere(stored.receipt, delivered.handling);
  return { ...found, mayBeRunning: false, whyMoved: undefined };
}

/** Retention and restores can each take a receipt away. */
async function findReceipt(service: DispatchContext, delivered: Delivered, wasCalled: boolean): Promise<StoredReceipt> {
  const { receiptId, oldSince, compensation } = delivered;
  const stored = await service.receipts.find(receiptId);
  if (oldSince && stored.revision === 0) await refuseIfExpired(service.context, oldSince);
  if (!compensation || !service.context.continuity) return stored;
  return { ...stored, receipt: await assumeLostReceipt(service, delivered, stored.receipt, wasCalled) };
}

/** Finds out what has become of the step that a compensation undoes. */
async function readStep(
  service: DispatchContext,
  delivered: Delivered,
  found: StoredReceipt,
  compensation: Compensation,
): Promise<Omit<Reading, 'isInInbox'>> {
  const stored = await traceStep(service, delivered, found);
  const { receipt } = stored;
  // No compensation waits for a confined call, which cannot commit once the receipt has changed.
  const mayBeRunning =
    !receipt.confined && (await service.workers.calls.mayBeRunning(delivered.receiptId, receipt.runners));
  const parts = { ofStep: service.handlings.get(delivered.undone?.type ?? ''), ofUndo: delivered.handling };
  return { stored, mayBeRunning, whyMoved: explainUnseenStep(receipt, compensation, parts) };
}
