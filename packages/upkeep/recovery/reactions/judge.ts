import type { ReactionChange } from '@tradewind/core/reactions/runtime/changes.ts';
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

/** `ask` has a sentence on the doubt, and one on what a person can do about the parked event. */
export type Verdict = { type: 'send' } | { type: 'leave-out' } | { type: 'ask'; why: string; cure: string };

const REDRIVE_OR_DROP = 'Send the command by `tradewind parked redrive`, or give it up by `parked drop`';
const DEAD: Verdict = {
  type: 'ask',
  why: 'Its command is a dead letter',
  cure: 'Redrive or archive that, and then drop the event by `tradewind parked drop`',
};
const UNMADE: Verdict = {
  type: 'ask',
  why: "An earlier release has sent a command for it that has no answer, and today's code makes none",
  cure: 'Do its work by hand if that is due, and drop the event by `tradewind parked drop`',
};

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
  if (trace === 'dead-letter') return DEAD;
  const change = facts.changes.find((each) => time < each.at + ROLLOUT_MS && hidesDecision(each, time, facts));
  return change ? { type: 'ask', why: DOUBTS[change.of], cure: REDRIVE_OR_DROP } : { type: 'send' };
}

/**
 * Decides on an event for which today's code has no command, and the receiver no answer. If an earlier function would have
 * noted that it left the event out, it has sent a command, which is lost.
 */
export function judgeUnmade(time: number, trace: CommandTrace, facts: ReactionFacts): Verdict | undefined {
  const later = facts.changes.filter(({ at }) => time < at + ROLLOUT_MS);
  const isKnown = later.every((each) => each.of === 'function' && !hidesDecision(each, time, facts));
  return trace === 'none' && facts.hasReceipts && isKnown && later.some(({ at }) => time < at) ? UNMADE : undefined;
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
