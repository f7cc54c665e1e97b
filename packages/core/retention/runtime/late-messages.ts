import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { OutcomeError } from '@tradewind/tasks/command-handler.ts';
import type { PartContext } from '../../parts/part.ts';
import { timesOf } from '../period.ts';

/** The time of the event that a reaction's command is for. The command may be sent again much later, and is as old as that event. */
export interface CausedAt {
  causedat?: string;
}

/** Whether a message is so old that retention may have deleted its receipt. */
export function isOld({ runtime, retention }: PartContext, time: string): boolean {
  return runtime.clock.now() - Date.parse(time) > timesOf(retention).youngMs;
}

/** Whether a message is from before the horizon. That is stored before a receipt is deleted, so read the receipt first. */
export async function hasExpired(context: PartContext, time: string): Promise<boolean> {
  return isOld(context, time) && Date.parse(time) < (await horizonLevel.read(context.store)).data.before;
}

/** @throws OutcomeError that makes a dead letter of a command without a receipt, if it may have had one */
export async function refuseIfExpired(context: PartContext, time: string): Promise<void> {
  if (await hasExpired(context, time))
    throw new OutcomeError({
      type: 'dead',
      reason: `command-expired: the command is from ${time}, and retention has deleted the receipts that would show whether it was done`,
    });
}
