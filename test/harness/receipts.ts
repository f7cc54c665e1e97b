import { toWire } from '@tradewind/core/commands/runtime/receipt-store.ts';
import type { Receipt } from '@tradewind/core/commands/runtime/receipt.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** Returns a receipt with copies of the events that it refers to, which is the form that a recovery rebuilds. */
export function withCopies(receipt: unknown, commandId: string, stored: Envelope[]): Receipt {
  const copy = (id: string, answer: NonNullable<Receipt['answer']>): typeof answer =>
    answer.place
      ? { outcome: 'events', events: stored.filter(({ causationid }) => causationid === id).map(toWire) }
      : answer;
  const { answer, undone, ...rest } = receipt as Receipt;
  return {
    ...rest,
    ...(answer && { answer: copy(commandId, answer) }),
    ...(undone && { undone: Object.fromEntries(Object.entries(undone).map(([id, each]) => [id, copy(id, each)])) }),
  };
}
