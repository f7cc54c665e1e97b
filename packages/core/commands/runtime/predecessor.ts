import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { PartContext } from '../../parts/part.ts';
import { isOld } from '../../retention/runtime/late-messages.ts';
import { failureLevels } from '../dead-letters/failures.ts';
import type { BacklogAttributes } from '../engine-events.ts';
import { waitFor, type Turn } from './backlog/turn.ts';
import { receiptLevels } from './receipt-store.ts';

// Consumers compete for a queue, which loses the order. So a reaction's command names the one that was sent before it for its
// stream, and waits until that has ended. While both have rows, the backlog keeps their order, and nothing is asked here.

/**
 * A command that has neither ended nor got a row after this time counts as lost with its queue. Only the waits between the
 * questions count, so an outage uses up none of it. A copy waits less for its original, which a recovery knows to be lost.
 */
const LOST_AFTER_MS = { predecessor: 120_000, original: 30_000 };
const POLL_MS = { least: 25, most: 2_000 };

type Linked = Envelope & BacklogAttributes & { follows: string };

export function hasPredecessor(envelope: Envelope & BacklogAttributes): envelope is Linked {
  return typeof envelope.follows === 'string';
}

/** @throws OutcomeError that lets a command wait, unless its predecessor has ended */
export async function awaitPredecessor(
  context: PartContext,
  queue: string,
  envelope: Linked,
  turn: Turn | undefined,
): Promise<void> {
  const { follows } = envelope;
  if (followsOldCommand(context, envelope)) return;
  const { type, waitedForEarlierMs: waitedMs = 0 }: Partial<Turn> = turn ?? {};
  // A replaced command gets no call, and the row of its predecessor holds the later ones back.
  if (type === 'replaced' && (await context.store.sizeOfBacklogWith(queue, follows)) > 0) return;
  if (!(await hasEnded(context, follows))) goOnOrWait(context, queue, envelope, waitedMs);
  if (turn) turn.isNextOfStream = true;
}

/** @throws OutcomeError that lets a command wait, unless it has waited for so long that its predecessor counts as lost */
function goOnOrWait(context: PartContext, queue: string, envelope: Linked, waitedMs: number): void {
  const { id, follows } = envelope;
  if (waitedMs < LOST_AFTER_MS[follows === id ? 'original' : 'predecessor'])
    throw waitFor('earlier', Math.min(Math.max(Math.ceil(waitedMs / 2), POLL_MS.least), POLL_MS.most));
  if (follows === id) return;
  const text = `the command ${id} goes on without the one before it, which has not come: ${follows}`;
  context.runtime.logger.warn({ code: 'command-missing', queue, ...messageFields(envelope) }, text);
}

/** Retention may have deleted the receipt of an old command. */
function followsOldCommand(context: PartContext, { followsat }: Linked): boolean {
  return followsat !== undefined && Boolean(context.retention) && isOld(context, followsat);
}

/** A command ends with its answer, or as a dead letter. */
async function hasEnded({ store }: PartContext, commandId: string): Promise<boolean> {
  const levels = await store.findLevels([receiptLevels.nameOf(commandId), failureLevels.nameOf(commandId)]);
  const dataOf = (name: string) => levels.find((level) => level.name === name)?.data;
  const { answer } = receiptLevels.pick(dataOf, commandId);
  return answer !== undefined || failureLevels.pick(dataOf, commandId)?.dead !== undefined;
}
