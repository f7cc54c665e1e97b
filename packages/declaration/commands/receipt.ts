import { parseWireType, type WireMessage } from '@tradewind/messages/codec.ts';
import type { DataOf } from '@tradewind/messages/contract.ts';
import { CommandAnswered } from './engine-events.ts';

/** The recorded outcome of a command. */
export type Answer = DataOf<typeof CommandAnswered>;

/** A service's stored record of one command and its compensations, by which repeats are recognised. */
export interface Receipt {
  /** The command, if a worker has begun it and may have had an external effect, but has not answered yet. */
  begun?: WireMessage;
  answer?: Answer;
  /** The answer to each compensation, by the compensation's id. A compensation that a person resumes gets a new id. */
  undone?: Record<string, Answer>;
}

/** A command that undoes another. */
export interface Compensation {
  id: string;
  /** Wire types of the events that mean the original command had no effect, so that nothing needs undoing. */
  unless: string[];
}

export type ReceiptDecision =
  | { type: 'execute' }
  /** The runtime answers, and the service's code is not asked. */
  | { type: 'answer'; answer: Answer }
  /**
   * The outcome of the command to undo is unknown, so it runs again with the same idempotency key, and is then undone.
   */
  | { type: 'finish'; command: WireMessage };

const OVERTAKEN: Answer = { outcome: 'rejected', detail: 'its compensation came first' };

export function decideCommand({ answer, undone }: Receipt): ReceiptDecision {
  if (answer) return { type: 'answer', answer };
  return undone ? { type: 'answer', answer: OVERTAKEN } : { type: 'execute' };
}

export function decideCompensation({ begun, answer, undone }: Receipt, { id, unless }: Compensation): ReceiptDecision {
  const earlier = undone?.[id];
  if (earlier) return { type: 'answer', answer: earlier };
  if (begun) return { type: 'finish', command: begun };
  return answer && hadEffect(answer, unless) ? { type: 'execute' } : { type: 'answer', answer: { outcome: 'done' } };
}

function hadEffect(answer: Answer, unless: string[]): boolean {
  if (answer.outcome !== 'events') return answer.outcome === 'accepted';
  return !answer.events.some(({ type }) => unless.includes(parseWireType(type).type));
}

/** Returns the receipt with the answer to its command, or to a compensation of that command, added. */
export function recordAnswer({ answer: first, undone }: Receipt, answer: Answer, compensation?: Compensation): Receipt {
  if (!compensation) return { answer, ...(undone && { undone }) };
  return { ...(first && { answer: first }), undone: { ...undone, [compensation.id]: answer } };
}

/** Returns the receipt with an event added that answered its command, or a compensation of that command. */
export function recordEvent(receipt: Receipt, event: WireMessage, compensation?: Compensation): Receipt {
  if (parseWireType(event.type).type === CommandAnswered.definition.type)
    return recordAnswer(receipt, event.data as Answer, compensation);
  const before = compensation ? receipt.undone?.[compensation.id] : receipt.answer;
  const events = before?.outcome === 'events' ? before.events : [];
  // The log may deliver the answer to a repeated command, which embeds all its events, before those events.
  const isKnown = events.some((each) => JSON.stringify(each) === JSON.stringify(event));
  return recordAnswer(receipt, { outcome: 'events', events: isKnown ? events : [...events, event] }, compensation);
}
