import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { isUntouched } from './cancellation.ts';
import type { Delivered, DispatchContext } from './delivered.ts';
import { workerErrors } from './errors.ts';
import type { Receipt } from './receipt.ts';

/** Says that a restore may have lost the receipts of commands that workers have run. */
interface LostReceipts {
  /** When the service was recovered, in epoch milliseconds. */
  at: number;
  /** The services whose sagas the recovery has read. It has written a receipt for each of their commands that is in doubt. */
  except: string[];
}

export const lostReceiptsLevel = new TypedLevels<LostReceipts>('lostReceipts', { at: -Infinity, except: [] });

const IN_DOUBT_FOR_MS = 7 * 86_400_000;
/** A compensation waits this long for a command that it may only have overtaken. */
const OVERTAKES_BY_MS = 5_000;
/** For this long after a recovery, it also waits for the commands that have piled up. */
const BACKLOG_MS = 300_000;

/**
 * Takes a worker's command for done if its compensation finds no trace of it soon after a restore, and comes from another
 * release. Otherwise a charge whose commit was lost would never be refunded.
 * @param wasCalled whether the compensation's worker has run already
 * @throws CodedError `worker-unavailable` while the command itself may still come
 */
export async function assumeLostReceipt(
  service: DispatchContext,
  delivered: Delivered,
  receipt: Receipt,
  wasCalled: boolean,
): Promise<Receipt> {
  const { context } = service;
  const command = isUntouched(receipt) && findOutsideCommand(service, delivered);
  if (!command) return receipt;
  const { at, except } = (await lostReceiptsLevel.read(context.store)).data;
  const isKnown = except.some((name) => sourceOf(name) === delivered.undone?.source);
  if (isKnown || context.runtime.clock.now() - at > IN_DOUBT_FOR_MS) return receipt;
  if (!wasCalled && (await mayStillCome(service, command, Date.parse(delivered.time), at)))
    throw workerErrors.error('worker-unavailable', `the compensation waits for ${delivered.receiptId}`);
  return { ...receipt, answer: { outcome: 'accepted' } };
}

/** Finds the command that a compensation undoes, if its effect can outlast the loss of its commit. */
function findOutsideCommand({ executors }: DispatchContext, { undone }: Delivered): CommandType | undefined {
  const { command, executor } = executors.get(undone?.type ?? '') ?? {};
  return executor?.actsOutside && !executor.isConfined?.() ? command : undefined;
}

async function mayStillCome({ context }: DispatchContext, { queue }: CommandType, sentAt: number, recoveredAt: number) {
  const now = context.runtime.clock.now();
  if (Math.abs(now - Math.max(sentAt, recoveredAt)) < OVERTAKES_BY_MS) return true;
  if (now - recoveredAt > BACKLOG_MS) return false;
  const { ready, retrying } = (await context.tasks.depths()).find((each) => each.queue === queue) ?? {};
  return (ready ?? 0) + (retrying ?? 0) + (context.backlogs?.of(queue)?.size ?? 0) > 0;
}
