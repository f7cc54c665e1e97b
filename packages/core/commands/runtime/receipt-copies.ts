import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { receiptLevels, referTo } from './receipt-store.ts';
import type { RecordedAnswer } from './receipt.ts';

/** A receipt may have a copy of its command or of its events, so only this many are read at a time. */
export const RECEIPTS_AT_ONCE = 50;

/**
 * Makes the receipts that have copies of these events refer to their stream instead. The receipts of webhooks, sources and other
 * teams outlive that stream, and still recognise a repeat.
 * @throws CodedError `stream-conflict` if a receipt changes meanwhile
 */
export async function dropReceiptCopies(store: EventStore, events: Envelope[]): Promise<void> {
  const firsts = new Map(events.toReversed().map((event) => [event.causationid, event]));
  const strip = (id: string, answer: RecordedAnswer): RecordedAnswer => {
    const first = firsts.get(id);
    if (!first || answer.outcome !== 'events' || answer.place) return answer;
    return referTo({ stream: first.subject, after: (first.streamversion ?? 1) - 1 }, answer.events);
  };
  for (const waiting = [...firsts.keys()]; waiting.length > 0;) {
    const ids = waiting.splice(0, RECEIPTS_AT_ONCE);
    const levels = (await receiptLevels.readAll(store, ids)).flatMap(({ revision, data }, at) => {
      const { answer, undone } = data;
      const stripped = {
        ...data,
        ...(answer && { answer: strip(ids[at] ?? '', answer) }),
        ...(undone && {
          undone: Object.fromEntries(Object.entries(undone).map(([id, each]) => [id, strip(id, each)])),
        }),
      };
      return JSON.stringify(stripped) === JSON.stringify(data)
        ? []
        : receiptLevels.toChange(revision, stripped, ids[at]);
    });
    if (levels.length > 0) await store.append([], { levels });
  }
}
