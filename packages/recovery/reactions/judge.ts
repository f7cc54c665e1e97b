import type { ReactionChange } from '@tradewind/engine/reactions/changes.ts';
import { INBOX_COVERS_MS } from '../consumers/rewind.ts';

/** The processes of the release before may still read events for this long after a new one has started. */
const ROLLOUT_MS = 60_000;

/** What a recovery knows of a reaction. Times are in epoch milliseconds. */
export interface ReactionFacts {
  now: number;
  changes: ReactionChange[];
  /** From when on a restore has lost which events the reaction has left out; Infinity if none has. */
  forgottenSince: number;
  /** Whether the recovery can read a receipt for each command that the receiver has handled. */
  hasReceipts: boolean;
}

/** What has become of the command for an event. `none` also stands for a command that still waits in its queue. */
export type CommandTrace = 'none' | 'dead-letter' | 'given-up';

export type Verdict = { type: 'send' } | { type: 'leave-out' } | { type: 'ask'; why: string };

const DOUBTS: Record<ReactionChange['of'], string> = {
  receiver: 'An earlier release may have sent its command to another service',
  function: 'An earlier release may have left the event out',
  unknown: 'A release before 0.8.0 may have left the event out, or an operator has given its command up',
};

/**
 * Decides on an event for which today's code has a command, and the receiver no answer.
 * @param time of the event
 */
export function judgeEvent(time: number, trace: CommandTrace, facts: ReactionFacts): Verdict {
  if (trace === 'given-up') return { type: 'leave-out' };
  if (trace === 'dead-letter') return { type: 'ask', why: 'Its command is a dead letter' };
  const change = facts.changes.find((each) => time < each.at + ROLLOUT_MS && hidesDecision(each, time, facts));
  return change ? { type: 'ask', why: DOUBTS[change.of] } : { type: 'send' };
}

function hidesDecision({ of, at }: ReactionChange, time: number, facts: ReactionFacts): boolean {
  switch (of) {
    case 'receiver':
      return true;
    case 'function':
      return at + ROLLOUT_MS > facts.forgottenSince || time < facts.now - INBOX_COVERS_MS;
    case 'unknown':
      // Without receipts each event would be in doubt, so the receiver is left to recognise the repeats.
      return facts.hasReceipts;
  }
}
