import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { PartContext } from '../../parts/part.ts';
import type { UndoAttributes } from '../engine-events.ts';
import type { Cancelled, Withdrawal } from '../withdrawal.ts';
import { recordCancellation, type LeftEffect } from './cancellation.ts';
import type { Executors } from './executor.ts';
import { ReceiptStore } from './receipt-store.ts';
import { recordWithdrawal } from './receipt.ts';

type Context = Pick<PartContext, 'store'> & { runtime: Pick<PartContext['runtime'], 'clock' | 'random'> };
type HasExpired = (time: string) => Promise<boolean>;

/**
 * Records in the receipts that an operator has ended a command's step, or that its saga is cancelled, so that no copy of the
 * command begins any more.
 */
export class Withdrawals {
  readonly #context: Context;
  readonly #receipts: ReceiptStore;
  readonly #executors: Executors;
  readonly #hasExpired: HasExpired | undefined;

  /**
   * @param executors those of the dispatcher. A hand-written handler has none.
   * @param hasExpired whether the dispatcher refuses a command of this time that has no receipt
   */
  constructor(context: Context, executors: Executors = new Map(), hasExpired?: HasExpired) {
    this.#hasExpired = hasExpired;
    this.#context = context;
    this.#receipts = new ReceiptStore(context);
    this.#executors = executors;
  }

  async record({ commandId, commandType, effect, undoes }: Withdrawal): Promise<void> {
    const undone = undoes && this.#executors.has(undoes.type) ? undoes : undefined;
    const { id, type } = undone ?? { id: commandId, type: commandType };
    const actsOutside = this.#executors.get(type)?.executor.actsOutside ?? false;
    const withdrawn = undone ? { effect: 'unknown' as const, compensationId: commandId } : { effect };
    await retryOnConflict(this.#context.runtime, async () => {
      const stored = await this.#receipts.find(id);
      // A worker may have begun the command before a release gave it to another part.
      const wasBegun = stored.receipt.begun !== undefined;
      const receipt = recordWithdrawal(stored.receipt, { ...withdrawn, actsOutside: actsOutside || wasBegun });
      if (receipt !== stored.receipt) await this.#receipts.save(id, stored, receipt);
    });
  }

  /**
   * Withdraws a command of a cancelled saga, unless its compensation will deal with it.
   * @returns what the command has left behind, if nothing will undo that
   */
  async cancel(queue: string, commandType: string, cancelled: Cancelled): Promise<LeftEffect | undefined> {
    const { commandId, hasUndo } = cancelled;
    const isDeclared = this.#executors.has(commandType);
    // A hand-written handler leaves no receipt that says how far it has come, and deals with its compensations itself.
    if (hasUndo && !isDeclared) return undefined;
    const { runtime, store } = this.#context;
    const isHandled = !isDeclared && (await store.findHandled?.(queue, [commandId]))?.length === 1;
    const result = await retryOnConflict(runtime, async () => {
      const stored = await this.#receipts.find(commandId);
      // Retention would never delete a new receipt of a saga that it has deleted already.
      if (stored.revision === 0 && (await this.#hasExpired?.(new Date(cancelled.at).toISOString()))) return undefined;
      const { receipt, left } = recordCancellation(stored.receipt, cancelled, isHandled);
      if (receipt !== stored.receipt) await this.#receipts.save(commandId, stored, receipt);
      return left;
    });
    return result === 'already-handled' ? undefined : result;
  }

  /** A compensation has a queue of its own, and may overtake the notice about its command. So it repeats that notice. */
  recordCarriedBy({
    undoes,
    undoestype = '',
    undoeseffect: effect,
  }: Envelope & UndoAttributes): Promise<void> | undefined {
    if (undoes === undefined || effect === undefined || !this.#executors.has(undoestype)) return undefined;
    return this.record({ commandId: undoes, commandType: undoestype, effect });
  }
}
