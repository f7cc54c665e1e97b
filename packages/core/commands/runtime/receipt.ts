import { parseWireType, type WireMessage } from '@tradewind/messages/codec.ts';
import type { DataOf } from '@tradewind/messages/contract.ts';
import type { Backoff } from '../../workers/runtime/retries.ts';
import { CommandAnswered } from '../engine-events.ts';
import type { Handling } from '../handling.ts';
import type { Withdrawal } from '../withdrawal.ts';
import type { Deaths } from './deaths.ts';

/** The recorded outcome of a command. */
export type Answer = DataOf<typeof CommandAnswered>;

/** An answer as a receipt keeps it. With a `place`, its events have no data, and are those that follow there. */
export type RecordedAnswer = Answer & {
  place?: { stream: string; after: number };
  /** Marks the answer that stands in for a withdrawn command. A call that was already running replaces it. */
  withdrawn?: true;
};

/** A service's stored record of one command and its compensations, by which repeats are recognised. */
export interface Receipt {
  /** The command, if a worker has begun it and may have had an external effect, but has not answered yet. */
  begun?: WireMessage;
  /** Set if every call for `begun` was confined to the transaction of its answer, and so has had no effect. */
  confined?: true;
  /** When each process began a call for the command that has not ended, in epoch milliseconds by the process's id. */
  runners?: Record<string, number>;
  /** The wait after a failed call: for the command while it has no answer, and then for its compensation. */
  backoff?: Backoff | undefined;
  answer?: RecordedAnswer;
  /** The part that has begun or answered the command. A receipt that was stored before 0.8.0 has none. */
  by?: Handling | undefined;
  /** The answer to each compensation, by the compensation's id. A compensation that a person resumes gets a new id. */
  undone?: Record<string, RecordedAnswer>;
  /** The calls that never ended: for the command while it has no answer, and then for its compensation. */
  deaths?: Deaths | undefined;
  /** The oldest copy of a compensation that waits for the end of `begun`. */
  awaitedBy?: { queue: string; id: string; time: string };
  /** When the saga of a command that had not begun was cancelled, if a compensation will follow. In epoch milliseconds. */
  cancelledAt?: number;
  /** Set once it was reported that the command of a cancelled saga ran, and has no compensation. */
  reported?: true;
  /** When a repeat was last answered, in epoch milliseconds by the id of the command or compensation. */
  answeredAgain?: Record<string, number>;
}

/** A command that undoes another. */
export interface Compensation {
  id: string;
  /** Wire types of the events that mean the original command had no effect, so that nothing needs undoing. */
  unless: string[];
  /** Wire types of the events that change no state, and that the step does not take for done. They alone need no undo either. */
  inert?: string[] | undefined;
}

export type ReceiptDecision =
  | { type: 'execute' }
  /** The runtime answers, and the service's code is not asked. */
  | { type: 'answer'; answer: RecordedAnswer }
  /**
   * The outcome of the command to undo is unknown, so it runs again with the same idempotency key, and is then undone.
   */
  | { type: 'finish'; command: WireMessage };

export const OVERTAKEN: Answer = { outcome: 'rejected', detail: 'its compensation came first' };

const WITHDRAWN: Answer = { outcome: 'rejected', detail: 'an operator has ended its step by hand' };

export function decideCommand({ answer, undone }: Receipt): ReceiptDecision {
  if (answer) return { type: 'answer', answer };
  return undone ? { type: 'answer', answer: OVERTAKEN } : { type: 'execute' };
}

export function decideCompensation(
  { begun, confined, answer, undone }: Receipt,
  compensation: Compensation,
): ReceiptDecision {
  const { id } = compensation;
  const earlier = undone?.[id];
  if (earlier) return { type: 'answer', answer: earlier };
  if (confined) return { type: 'answer', answer: { outcome: 'done' } };
  if (begun) return { type: 'finish', command: begun };
  const needsUndo = answer && hadEffect(answer, compensation);
  return needsUndo ? { type: 'execute' } : { type: 'answer', answer: { outcome: 'done' } };
}

export function hadEffect(answer: Answer, { unless, inert }: Pick<Compensation, 'unless' | 'inert'>): boolean {
  if (answer.outcome !== 'events') return answer.outcome === 'accepted';
  // Such an answer is usually a rejection that its step has forgotten to list. An undo would then take what another has got.
  if (inert && answer.events.every(({ type }) => inert.includes(parseWireType(type).type))) return false;
  return !answer.events.some(({ type }) => unless.includes(parseWireType(type).type));
}

/** Returns the receipt of a command for which a process begins a call. */
export function recordBegun(
  { begun, confined, runners, backoff, deaths, awaitedBy }: Receipt,
  command: WireMessage,
  runner: { process: string; at: number; isConfined?: boolean | undefined; by?: Handling | undefined },
): Receipt {
  return {
    ...(runner.by && { by: runner.by }),
    begun: begun ?? command,
    runners: { ...runners, [runner.process]: runner.at },
    ...(backoff && { backoff }),
    ...(deaths && { deaths }),
    ...(awaitedBy && { awaitedBy }),
    ...(runner.isConfined && (!begun || confined) && { confined: true }),
  };
}

/** Returns the receipt of a command whose only call has had no effect. If a compensation waits, no other call begins. */
export function recordNoEffect(receipt: Receipt, now: number): Receipt {
  const rest = { ...receipt };
  delete rest.begun;
  delete rest.confined;
  delete rest.awaitedBy;
  return receipt.awaitedBy ? { ...rest, cancelledAt: now } : rest;
}

/** Returns the receipt without a process whose calls have ended; the same receipt if it does not name the process. */
export function withoutRunner(receipt: Receipt, process: string): Receipt {
  const { runners: { [process]: at, ...runners } = {}, ...rest } = receipt;
  if (at === undefined) return receipt;
  return Object.keys(runners).length > 0 ? { ...rest, runners } : rest;
}

/** Returns the receipt with the answer to its command, or to a compensation of that command, added. */
export function recordAnswer(receipt: Receipt, answer: RecordedAnswer, compensation?: Compensation): Receipt {
  const { answer: first, undone, runners, by, answeredAgain } = receipt;
  const kept = { ...(by && { by }), ...(answeredAgain && { answeredAgain }) };
  if (!compensation)
    return {
      answer,
      ...kept,
      ...(undone && { undone }),
      ...(runners && { runners }),
      ...(first && keptAtRepeat(receipt)),
      ...(receipt.reported && { reported: true }),
    };
  return { ...(first && { answer: first }), ...kept, undone: { ...undone, [compensation.id]: answer } };
}

/** The answer to a repeated command leaves what its receipt has about the calls for its compensation. */
function keptAtRepeat({ backoff, deaths }: Receipt): Receipt {
  return { ...(backoff && { backoff }), ...(deaths && { deaths }) };
}

/**
 * Returns the receipt of a command that is withdrawn, or whose compensation is; the same receipt if that has its answer.
 * The withdrawn message gets an answer, so every later copy counts as a repeat. A worker's command is still undone if an
 * operator has done it by hand, if a call of unknown outcome has begun, or if one still runs. An aggregate has nothing to undo,
 * and neither has a confined call.
 */
export function recordWithdrawal(
  receipt: Receipt,
  withdrawn: Pick<Withdrawal, 'effect'> & { actsOutside: boolean; compensationId?: string },
): Receipt {
  const { effect, actsOutside, compensationId: id } = withdrawn;
  const { answer, undone } = receipt;
  const { begun, runners }: Receipt = receipt.confined ? {} : receipt;
  const mayBeDone = actsOutside && { done: true, none: runners !== undefined, unknown: begun !== undefined }[effect];
  const standIn: RecordedAnswer = { ...(mayBeDone ? { outcome: 'accepted' } : WITHDRAWN), withdrawn: true };
  const answered = answer ? receipt : recordAnswer(receipt, standIn);
  if (id === undefined || undone?.[id]) return answered;
  return { ...answered, undone: { ...undone, [id]: { outcome: 'done', withdrawn: true } } };
}

/** Returns the receipt with an event added that answered its command, or a compensation of that command. */
export function recordEvent(receipt: Receipt, event: WireMessage, compensation?: Compensation): Receipt {
  if (parseWireType(event.type).type === CommandAnswered.definition.type)
    return recordAnswer(receipt, event.data as Answer, compensation);
  const before = compensation ? receipt.undone?.[compensation.id] : receipt.answer;
  if (before?.place) return receipt;
  const events = before?.outcome === 'events' ? before.events : [];
  // The log may deliver the answer to a repeated command, which embeds all its events, before those events.
  const isKnown = events.some((each) => JSON.stringify(each) === JSON.stringify(event));
  return recordAnswer(receipt, { outcome: 'events', events: isKnown ? events : [...events, event] }, compensation);
}
