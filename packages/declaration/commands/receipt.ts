import { parseWireType, type WireMessage } from '@tradewind/messages/codec.ts';
import type { DataOf } from '@tradewind/messages/contract.ts';
import type { CommandAnswered } from './engine-events.ts';

/** What came of a command. */
export type Answer = DataOf<typeof CommandAnswered>;

/** What a service remembers of one command, and of the compensations of that command. */
export interface Receipt {
  /** A worker may have had an effect outside for this command. It has no answer yet. */
  begun?: WireMessage;
  answer?: Answer;
  /** By the id of each compensation: an operator's resumption has a new one. */
  undone?: Record<string, Answer>;
}

/** A command that undoes another. */
export interface Compensation {
  id: string;
  /** Wire types of the events that say that the other command had no effect. */
  unless: string[];
}

export type ReceiptDecision =
  | { type: 'execute' }
  /** The runtime answers, and the service's code is not asked. */
  | { type: 'answer'; answer: Answer }
  /** The outcome of the command to undo is unknown: it runs again under its key, and is then undone. */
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

/** The receipt after an answer to its command, or to a compensation of it. */
export function recordAnswer({ answer: first, undone }: Receipt, answer: Answer, compensation?: Compensation): Receipt {
  if (!compensation) return { answer, ...(undone && { undone }) };
  return { ...(first && { answer: first }), undone: { ...undone, [compensation.id]: answer } };
}
