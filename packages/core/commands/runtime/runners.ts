import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { DispatchContext, Workers } from './delivered.ts';
import { withoutRunner, type Receipt } from './receipt.ts';

// A receipt names the processes that may still run a call for its command: its `runners`.

export type RunnersContext = Pick<DispatchContext, 'context' | 'receipts'> & { workers: Pick<Workers, 'calls'> };

/**
 * Records that this process runs no call for a command any more. If that fails, the command's compensation only waits longer,
 * and the attempt is not counted.
 * @param change records what the call's end means, such as the wait before the next call
 */
export async function recordEnd(
  service: RunnersContext,
  receiptId: string,
  change = (receipt: Receipt) => receipt,
): Promise<void> {
  await retryOnConflict(service.context.runtime, async () => {
    const stored = await service.receipts.find(receiptId);
    const receipt = withoutEndedCalls(service, receiptId, change(stored.receipt));
    if (receipt !== stored.receipt) await service.receipts.save(receiptId, stored, receipt);
    if (!receipt.begun) wakeCompensation(service, stored.receipt);
  }).catch(() => undefined);
}

/** Takes this process off a receipt's runners, unless it still runs a call for that command. */
export function withoutEndedCalls(
  { workers: { calls } }: RunnersContext,
  receiptId: string,
  receipt: Receipt,
): Receipt {
  return receipt.runners && !calls.isRunning(receiptId) ? withoutRunner(receipt, calls.process) : receipt;
}

/** Wakes the compensation that a receipt had named before its command ended. */
export function wakeCompensation({ context }: Pick<DispatchContext, 'context'>, { awaitedBy }: Receipt): void {
  if (awaitedBy) context.backlogs?.of(awaitedBy.queue)?.recheck(awaitedBy.id);
}
