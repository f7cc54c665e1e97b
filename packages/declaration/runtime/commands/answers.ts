import { withLevels } from '@tradewind/event-store/joint-append.ts';
import type { StreamWrite } from '@tradewind/event-store/port.ts';
import { CommandAnswered, toDetail } from '../../commands/engine-events.ts';
import { EventWriter } from '../../commands/own-events.ts';
import type { Step } from '../shared-commits/draft.ts';
import { commitAlone } from '../shared-commits/shared-commits.ts';
import type { Execution, Executor } from './executor.ts';
import type { Guarded, GuardParts } from './guarded.ts';
import { withoutEndedCalls } from './outside-calls.ts';
import { recordAnswer, type Answer, type RecordedAnswer } from './receipt.ts';
import type { StoredReceipt } from './receipt-store.ts';

type Answered = Pick<Guarded, 'executor' | 'lineage' | 'receiptId' | 'compensation'>;

/** Commits the answer to a command together with its receipt. */
export class Answers {
  readonly #parts: GuardParts;

  constructor(parts: GuardParts) {
    this.#parts = parts;
  }

  /** Commits an answer that follows from the receipt, such as that to a repeated command. */
  async commitDecided(guarded: Guarded, stored: StoredReceipt, decided: RecordedAnswer): Promise<void> {
    const answer = await this.#parts.receipts.toAnswer(guarded.lineage.causationid, decided);
    await this.#commit(this.#toStep(guarded, stored, decided, [this.#answerWrite(guarded, answer)]));
  }

  commitExecuted(guarded: Guarded, stored: StoredReceipt, execution: Execution): Promise<void> {
    const [step, { transaction }] = [this.toStep(guarded, stored, execution), execution];
    return transaction ? commitAlone({ ...step, effects: { ...step.effects, transaction } }) : this.#commit(step);
  }

  /** Returns the step that stores the events of an execution. One without events is answered by an event of the engine. */
  toStep(answered: Answered, stored: StoredReceipt, execution: Execution): Step {
    const { write, levels, committed } = execution;
    if (write?.events.length)
      return {
        ...withLevels(this.#toStep(answered, stored, this.#parts.receipts.toRecorded(write), [write]), levels),
        committed,
      };
    const answer = toEventlessAnswer(execution, answered.executor);
    const writes = [...(write ? [write] : []), this.#answerWrite(answered, answer)];
    return { ...this.#toStep(answered, stored, answer, writes), committed };
  }

  #toStep(
    { receiptId, compensation }: Answered,
    stored: StoredReceipt,
    answer: RecordedAnswer,
    writes: StreamWrite[],
  ): Step {
    const receipt = withoutEndedCalls(this.#parts.calls, receiptId, recordAnswer(stored.receipt, answer, compensation));
    return this.#parts.receipts.toAppend(receiptId, stored, receipt, writes);
  }

  #commit(step: Step): Promise<void> {
    return this.#parts.context.sharedCommits?.commit(step) ?? commitAlone(step);
  }

  #answerWrite({ lineage }: Answered, answer: Answer): StreamWrite {
    const event = new EventWriter(this.#parts.context, lineage.correlationid, lineage).message(CommandAnswered, answer);
    return { stream: `answers:${lineage.correlationid}`, expected: 'any', events: [event] };
  }
}

function toEventlessAnswer({ refusal }: Execution, { actsOutside }: Executor): Answer {
  if (refusal) return { outcome: 'rejected', detail: toDetail(`${refusal.code}: ${refusal.message}`) };
  return { outcome: actsOutside ? 'accepted' : 'done' };
}
