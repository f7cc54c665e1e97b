import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { RunnersContext } from '../../commands/runtime/runners.ts';

/** A compensation that a broker delivers again waits longer than this. */
const SLOW_FROM_MS = 2_000;

/**
 * Names this process in the receipt once the call for a compensation is slow, so that its copies wait in other processes too.
 * A quick call costs no statement.
 * @returns a function to call when the call has ended. It resolves to whether the receipt may name the process.
 */
export function recordIfSlow(
  { context, receipts, workers: { calls } }: RunnersContext,
  receiptId: string,
): () => Promise<boolean> {
  const { runtime } = context;
  const record = async () => {
    const stored = await receipts.find(receiptId);
    const runners = { ...stored.receipt.runners, [calls.process]: runtime.clock.now() };
    await receipts.save(receiptId, stored, { ...stored.receipt, runners });
  };
  let recording: Promise<unknown> | undefined;
  const cancel = runtime.clock.after(SLOW_FROM_MS, () => {
    recording = retryOnConflict(runtime, record).catch(() => undefined);
  });
  return async () => (cancel(), await recording, recording !== undefined);
}
