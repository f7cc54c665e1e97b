import { Decoder, type WireMessage } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { UndoAttributes } from '../../commands/engine-events.ts';
import { commandSettings } from '../../parts/handler.ts';
import { workerErrors } from '../workers/errors.ts';
import { LimitedCall } from '../workers/limited-call.ts';
import { Slots } from '../workers/slots.ts';
import { Attempts } from './attempts.ts';
import type { EarlyBegins } from './early-begins.ts';
import type { Guarded, GuardParts } from './guarded.ts';
import { toWire } from './receipt-store.ts';

/** A compensation that has to wait goes back to its queue until it is this old. Its saga has sent another by then. */
const WAITS_IN_QUEUE_MS = 300_000;

/** Gives each delivered command its slot and its turn, and keeps a compensation behind the command that it undoes. */
export class Deliveries {
  readonly #parts: GuardParts;
  readonly #slots: Slots;
  readonly #attempts: Attempts;

  constructor(parts: GuardParts, early: EarlyBegins | undefined) {
    this.#parts = parts;
    this.#slots = new Slots(parts.context.use(commandSettings).PREFETCH);
    this.#attempts = new Attempts(parts, early);
  }

  /** Handles a message of a queue, which has been decoded as `command`. */
  async take(
    decoded: Pick<Guarded, 'command' | 'executor' | 'lineage'>,
    envelope: Envelope,
    queue: string,
  ): Promise<void> {
    const guarded = this.#withLimit({
      ...decoded,
      wire: toWire(envelope),
      time: envelope.time,
      ...this.#receiptOf(envelope),
    });
    const deliver = () => this.#deliver(guarded, queue);
    if (!guarded.executor.actsOutside) return deliver();
    if ((await this.#slots.take(envelope, deliver)) === 'handled') return;
    // The first copy may only be waiting for a limit, so this one is no sign of a slow call. It stays in the queue.
    if (guarded.limit) throw guarded.limit.postponed();
    this.#parts.calls.noteResent(envelope.id);
  }

  /**
   * Finds the receipt that applies to a message. A command with a hand-written handler leaves no receipt, so its
   * compensation counts as an ordinary command.
   */
  #receiptOf({ id, undoes, undoestype = '', undoesunless = '' }: Envelope & UndoAttributes) {
    if (undoes === undefined || !this.#parts.executors.has(undoestype)) return { receiptId: id };
    return { receiptId: undoes, compensation: { id, unless: undoesunless.split(' ') } };
  }

  /**
   * Handles a delivered command. A compensation first finishes a command that has begun, outside of its executor's
   * turn, so that a worker that hangs holds up no aggregate.
   */
  async #deliver(guarded: Guarded, queue: string): Promise<void> {
    const { command, executor, lineage, receiptId, time } = guarded;
    for (;;) {
      const hindrance = await executor.inTurn(command, lineage, () => this.#attempts.handle(guarded));
      if (!hindrance) return;
      if (hindrance.type === 'running') break;
      const finish = async () =>
        void (await this.#attempts.handle(this.#begunCommand(guarded, hindrance.command), false));
      if (!(await this.#slots.lend(queue, receiptId, finish))) break;
    }
    if (this.#parts.context.runtime.clock.now() - Date.parse(time) < WAITS_IN_QUEUE_MS)
      throw workerErrors.error(
        'worker-unavailable',
        `the compensation waits for the worker that runs for ${receiptId}`,
      );
  }

  #begunCommand({ receiptId, lineage, time }: Guarded, wire: WireMessage): Guarded {
    const all = [...this.#parts.executors.values()];
    const command = new Decoder(all.map((each) => each.command)).check(wire);
    const found = all.find((each) => each.command.type === command.type);
    if (!found) throw new Error(`${wire.type} was decoded, and has no executor`);
    const ofCommand = { ...lineage, causationid: receiptId };
    return this.#withLimit({ command, wire, executor: found.executor, receiptId, time, lineage: ofCommand });
  }

  #withLimit(delivered: Omit<Guarded, 'limit'>): Guarded {
    const { limited } = delivered.executor;
    return {
      ...delivered,
      limit: limited && new LimitedCall(limited, delivered, this.#parts.calls, this.#parts.context.runtime),
    };
  }
}
