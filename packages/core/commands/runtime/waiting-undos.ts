import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { waitFor } from './backlog/turn.ts';
import { begunCommandOf, type Delivered, type DispatchContext } from './delivered.ts';
import type { Ending } from './life-cycle.ts';
import { pollByAge } from './retry-by-age.ts';

// A compensation cannot undo a command whose outcome is unknown. So it waits, and the end of that command wakes it.

/**
 * Handles a message. If it is a compensation that finds its command begun, that command is finished first. This happens outside
 * of `handle`, so that a worker that hangs holds up no aggregate.
 * @throws OutcomeError if the compensation must wait for its command
 */
export async function afterItsCommand(
  service: DispatchContext,
  delivered: Delivered,
  handle: () => Promise<Ending>,
): Promise<void> {
  for (let ending = await handle(); ending.name === 'blocked'; ending = await handle()) {
    const isOldest = await noteWaiting(service, delivered);
    const begun = ending.unfinished && begunCommandOf(service, delivered, ending.unfinished);
    if (begun && (await begun.executor.finish(begun))) continue;
    // The queue of an aggregate has no backlog, in which the copies of a compensation would be one row.
    if (!isOldest && !delivered.turn) return;
    throw waitFor('command', nextPollMs(service, delivered));
  }
}

/** The end of a command wakes only a compensation that has a row. One that is just getting its row may miss that, so it asks again soon. */
function nextPollMs({ context }: DispatchContext, { turn, time }: Delivered): number {
  const { clock, random } = context.runtime;
  const isGettingRow = turn?.type === 'direct' || turn?.type === 'none';
  return pollByAge(isGettingRow ? 0 : clock.now() - Date.parse(time), random);
}

/** Names a compensation in the receipt of its command. @returns false if an older copy of it is named there */
async function noteWaiting(service: DispatchContext, { receiptId, copy: { queue, id, time } }: Delivered) {
  const noted = await retryOnConflict(service.context.runtime, async () => {
    const stored = await service.receipts.find(receiptId);
    const { begun, awaitedBy } = stored.receipt;
    if (awaitedBy?.id === id && awaitedBy.time <= time) return awaitedBy.time === time;
    if (begun) await service.receipts.save(receiptId, stored, { ...stored.receipt, awaitedBy: { queue, id, time } });
    return true;
  });
  return noted !== false;
}
