import type { StreamWrite } from '@tradewind/event-store/port.ts';
import { CommandAnswered, toDetail } from '../../commands/engine-events.ts';
import { EventWriter } from '../../commands/own-events.ts';
import type { Execution, Executor } from './executor.ts';
import type { Guarded, GuardParts } from './guarded.ts';
import { withoutEndedCalls } from './outside-calls.ts';
import { recordAnswer, type Answer, type RecordedAnswer } from './receipt.ts';
import type { StoredReceipt } from './receipt-store.ts';

/** Commits the answer to a command together with its receipt. */
export class Answers {
  readonly #parts: GuardParts;

  constructor(parts: GuardParts) {
    this.#parts = parts;
  }

  /** Commits an answer that follows from the receipt, such as that to a repeated command. */
  async commitDecided(guarded: Guarded, stored: StoredReceipt, decided: RecordedAnswer): Promise<void> {
    const answer = await this.#parts.receipts.toAnswer(guarded.lineage.causationid, decided);
    await this.#commit(guarded, stored, decided, [this.#answerWrite(guarded, answer)]);
  }

  /** Commits the events of an execution. One without events is answered by an event of the engine. */
  async commitExecuted(guarded: Guarded, stored: StoredReceipt, execution: Execution): Promise<void> {
    const { write, committed } = execution;
    if (write?.events.length) await this.#commit(guarded, stored, this.#parts.receipts.toRecorded(write), [write]);
    else {
      const answer = toEventlessAnswer(execution, guarded.executor);
      await this.#commit(guarded, stored, answer, [...(write ? [write] : []), this.#answerWrite(guarded, answer)]);
    }
    committed?.();
  }

  async #commit(guarded: Guarded, stored: StoredReceipt, answer: RecordedAnswer, writes: StreamWrite[]): Promise<void> {
    const { receiptId, compensation } = guarded;
    const receipt = withoutEndedCalls(this.#parts.calls, receiptId, recordAnswer(stored.receipt, answer, compensation));
    await this.#parts.receipts.save(receiptId, stored, receipt, writes);
  }

  #answerWrite({ lineage }: Guarded, answer: Answer): StreamWrite {
    const event = new EventWriter(this.#parts.context, lineage.correlationid, lineage).message(CommandAnswered, answer);
    return { stream: `answers:${lineage.correlationid}`, expected: 'any', events: [event] };
  }
}

function toEventlessAnswer({ refusal }: Execution, { actsOutside }: Executor): Answer {
  if (refusal) return { outcome: 'rejected', detail: toDetail(`${refusal.code}: ${refusal.message}`) };
  return { outcome: actsOutside ? 'accepted' : 'done' };
}
