import type { Envelope } from '@tradewind/messages/envelope.ts';
import { OutcomeError } from '@tradewind/tasks/command-handler.ts';
import type { TurnDelivery } from '../../commands/runtime/backlog/turn.ts';
import type { PartContext } from '../../parts/part.ts';
import type { UndoAttributes } from '../../commands/engine-events.ts';
import { BY_HANDLER, handlingsOf, type Handling } from '../../commands/handling.ts';
import { explainUnseenStep } from '../../commands/runtime/moved-steps.ts';
import { receiptLevels } from '../../commands/runtime/receipt-store.ts';

/** No person ends a step sooner than this after its command was sent, so a younger first delivery needs a look-up only after a cancellation. */
const WITHDRAWN_AFTER_MS = 10_000;

/** Reads the receipts for a hand-written handler, which writes none. An operator, or a part that had its commands before, has written them. */
export class HandlerReceipts {
  readonly #context: PartContext;
  readonly #handlings: ReadonlyMap<string, Handling>;
  #cancelledAt = -Infinity;

  constructor(context: PartContext) {
    this.#context = context;
    this.#handlings = handlingsOf(context);
  }

  /** Notes that a saga was cancelled, whose command may be among the young ones in the queue. */
  noteCancellation(): void {
    this.#cancelledAt = this.#context.runtime.clock.now();
  }

  /**
   * Whether a command is withdrawn, or a declared part has answered it.
   * @throws OutcomeError that makes a dead letter of a compensation whose step another part has done
   */
  async covers({ envelope, attempt, turn }: TurnDelivery): Promise<boolean> {
    const { store, runtime } = this.#context;
    const sentAt = Date.parse(envelope.time);
    const isTried = attempt > 1 || turn?.type === 'recheck';
    if (isTried || runtime.clock.now() - sentAt >= WITHDRAWN_AFTER_MS || sentAt <= this.#cancelledAt) {
      const { answer, by } = (await receiptLevels.read(store, envelope.id)).data;
      if (answer && (answer.withdrawn || by)) return true;
    }
    return this.#coversCompensation(envelope);
  }

  async #coversCompensation({ id, undoes, undoestype = '', undoesunless = '' }: Envelope & UndoAttributes) {
    const ofStep = this.#handlings.get(undoestype);
    if (undoes === undefined || !ofStep) return false;
    const { data: receipt } = await receiptLevels.read(this.#context.store, undoes);
    const why = explainUnseenStep(receipt, { id, unless: undoesunless.split(' ') }, { ofStep, ofUndo: BY_HANDLER });
    if (why) throw new OutcomeError({ type: 'dead', reason: `command-moved: ${why}` });
    return receipt.undone?.[id] !== undefined;
  }
}
