import type { Cancelled } from '../withdrawal.ts';
import { hadEffect, recordAnswer, type Receipt } from './receipt.ts';

// This file decides what the cancellation of a saga means for a command that the saga had no answer to.

const CANCELLED = { outcome: 'rejected', detail: 'its saga was cancelled', withdrawn: true } as const;

/** What is known of a command that nothing will undo: it is `done`, or it has `begun` and its outcome is unknown. */
export type LeftEffect = 'done' | 'begun';

/**
 * Returns the receipt of a command whose saga is cancelled; the same receipt if nothing changes. `left` is returned once.
 * A command with a compensation gets no answer here, since an answer would tell the compensation that there is nothing to
 * undo, even if a restore has lost the true receipt.
 * @param isHandled whether a hand-written handler has left the command's inbox row
 */
export function recordCancellation(
  receipt: Receipt,
  { at, hasUndo, unless }: Cancelled,
  isHandled: boolean,
): { receipt: Receipt; left?: LeftEffect } {
  if (hasUndo)
    return { receipt: isUntouched(receipt) && !receipt.cancelledAt ? { ...receipt, cancelledAt: at } : receipt };
  const left = receipt.reported ? undefined : isHandled ? 'done' : effectIn(receipt, unless);
  const answered = receipt.answer ? receipt : recordAnswer(receipt, CANCELLED);
  return left ? { receipt: { ...answered, reported: true }, left } : { receipt: answered };
}

/**
 * Whether a copy of a command must not begin, since its compensation will come. A copy that was sent after the cancellation
 * comes from a saga whose database was restored, and which waits for an answer again.
 * @param sentAt the time of the copy's envelope
 */
export function isCancelledBeforeUndo(receipt: Receipt, sentAt: string): boolean {
  return isOnlyCancelled(receipt) && Date.parse(sentAt) <= Number(receipt.cancelledAt);
}

/** Whether it was the cancellation of its saga that has withdrawn a command, and not an operator. */
export function isWithdrawnByCancellation({ answer }: Receipt): boolean {
  return answer?.outcome === 'rejected' && answer.detail === CANCELLED.detail;
}

/** Whether a receipt has nothing but the mark of a cancellation, which does not show what a restore may have lost. */
function isOnlyCancelled(receipt: Receipt): boolean {
  return receipt.cancelledAt !== undefined && isUntouched(receipt);
}

/** Whether a receipt shows neither a call, nor an answer, nor a compensation. */
export function isUntouched({ begun, answer, undone }: Receipt): boolean {
  return !begun && !answer && !undone;
}

function effectIn({ answer, begun, confined }: Receipt, unless: string[]): LeftEffect | undefined {
  if (answer) return hadEffect(answer, { unless }) ? 'done' : undefined;
  return begun && !confined ? 'begun' : undefined;
}
