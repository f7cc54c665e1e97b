import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { checkWaitIsOver } from '../workers/retries.ts';
import { Answers } from './answers.ts';
import type { EarlyBegins } from './early-begins.ts';
import type { Guarded, GuardParts } from './guarded.ts';
import { OutsideCalls } from './outside-calls.ts';
import { decideCommand, decideCompensation, type ReceiptDecision } from './receipt.ts';
import { NO_RECEIPT, type StoredReceipt } from './receipt-store.ts';

/** Why a compensation cannot be handled yet: its command may still run, or has begun and must be finished. */
type Hindrance = { type: 'running' } | Extract<ReceiptDecision, { type: 'finish' }>;

/** Decides by its receipt whether a command is answered or executed, and tries again after a conflict. */
export class Attempts {
  readonly #parts: GuardParts;
  readonly #outside: OutsideCalls;
  readonly #answers: Answers;
  readonly #early: EarlyBegins | undefined;

  constructor(parts: GuardParts, early: EarlyBegins | undefined) {
    this.#early = early;
    this.#parts = parts;
    this.#outside = new OutsideCalls(parts);
    this.#answers = new Answers(parts);
  }

  /**
   * Handles a guarded command.
   * @param mayBeNew most commands are new: the receipt is first assumed to be absent, and the append checks that. A
   * worker with limits reads the receipt first, so that a repeated command does not wait for them.
   */
  async handle(guarded: Guarded, mayBeNew = !guarded.compensation && !guarded.limit): Promise<Hindrance | undefined> {
    const { context, receipts } = this.#parts;
    try {
      if (this.#early) guarded.begun = await this.#early.settleFor(guarded);
      const assumed = mayBeNew ? (guarded.begun ?? NO_RECEIPT) : undefined;
      const result = await retryOnConflict(context.runtime, async (again) =>
        this.#attempt(guarded, assumed && !again ? assumed : await receipts.find(guarded.receiptId), again),
      );
      return result === 'already-handled' ? undefined : result;
    } finally {
      guarded.limit?.release();
      endTransaction(guarded);
      // A record that was made during this attempt must not let a later delivery skip the receipt.
      if (!guarded.compensation) this.#early?.forget(guarded.receiptId);
    }
  }

  async #attempt(guarded: Guarded, stored: StoredReceipt, fresh: boolean): Promise<Hindrance | undefined> {
    const { compensation, receiptId } = guarded;
    const { calls } = this.#parts;
    const decision = compensation ? decideCompensation(stored.receipt, compensation) : decideCommand(stored.receipt);
    // No compensation waits for a confined call, which cannot commit once the receipt has changed.
    if (!stored.receipt.confined && compensation && (await calls.mayBeRunning(receiptId, stored.receipt.runners)))
      return { type: 'running' };
    if (decision.type === 'finish') return decision;
    // A call that was running when its command was withdrawn may have had its effect. Its result is recorded then.
    if (decision.type === 'answer' && !(decision.answer.withdrawn && hasActedOutside(guarded)))
      return void (await this.#answers.commitDecided(guarded, stored, decision.answer));
    return this.#executeWhenAllowed(guarded, stored, fresh);
  }

  /** A command that has waited for a limit is decided again: its compensation may have come, with nothing to undo. */
  async #executeWhenAllowed(guarded: Guarded, stored: StoredReceipt, fresh: boolean): Promise<Hindrance | undefined> {
    const { limit, executed, receiptId } = guarded;
    const { backoff } = stored.receipt;
    if (backoff && !executed) checkWaitIsOver(backoff, this.#parts.context.runtime.clock.now());
    if (limit && !executed && (await limit.admit(stored.receipt)) === 'waited')
      return this.#attempt(guarded, await this.#parts.receipts.find(receiptId), fresh);
    return void (await this.#execute(guarded, stored, fresh));
  }

  async #execute(guarded: Guarded, found: StoredReceipt, fresh: boolean): Promise<void> {
    const { command, executor, lineage, compensation, receiptId } = guarded;
    const context = { lineage, undoes: compensation && receiptId, fresh };
    const { stored, execution } = executor.actsOutside
      ? await this.#outside.execute(guarded, found, context)
      : { stored: found, execution: await executor.execute(command, context) };
    await this.#answers.commitExecuted(guarded, stored, execution);
  }
}

function hasActedOutside({ executed, confined }: Guarded): boolean {
  return executed !== undefined && !confined;
}

/** Rolls back a worker's writes that no answer has committed. Its result is void with them. */
function endTransaction(guarded: Guarded): void {
  if (!guarded.executed?.transaction) return;
  void guarded.executed.transaction.end();
  delete guarded.executed;
}
