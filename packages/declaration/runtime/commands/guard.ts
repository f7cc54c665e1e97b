import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Consumer } from '@tradewind/tasks/port.ts';
import { CommandAnswered } from '../../commands/engine-events.ts';
import type { Part, PartContext } from '../../part.ts';
import { commandSettings, consumeCommands } from '../../parts/handler.ts';
import type { DoubtfulCommand, EventCause, Implied } from '../../recovery.ts';
import { WorkerCalls } from '../workers/calls.ts';
import { Deliveries } from './deliveries.ts';
import { EarlyBegins } from './early-begins.ts';
import type { Executor } from './executor.ts';
import type { GuardParts } from './guarded.ts';
import { ReceiptRecovery } from './receipt-recovery.ts';
import { createReceiver } from './receiver.ts';
import { receiptSettings, ReceiptStore } from './receipt-store.ts';
import { Withdrawals } from './withdrawals.ts';

/**
 * Deduplicates commands before they reach aggregates and workers. It answers a repeated command without a second
 * effect, refuses a command whose compensation arrived first, and passes a compensation on only if there is something
 * to undo, and no worker still does it. For that it commits a receipt, the record of a command's outcome, with the
 * command's events.
 */
export class Guard {
  /** The calls that the service's workers run in this process. */
  readonly calls: WorkerCalls;
  readonly #context: PartContext;
  readonly #parts: GuardParts;
  readonly #early: EarlyBegins;
  readonly #deliveries: Deliveries;
  readonly #recovery: ReceiptRecovery;
  readonly #withdrawals: Withdrawals;
  readonly #executors = new Map<string, { command: CommandType; executor: Executor }>();

  constructor(context: PartContext) {
    this.#context = context;
    this.calls = new WorkerCalls(context);
    const receipts = new ReceiptStore(context, context.use(receiptSettings).RECEIPTS);
    const parts = (this.#parts = { context, executors: this.#executors, receipts, calls: this.calls });
    this.#early = new EarlyBegins(parts);
    this.#deliveries = new Deliveries(parts, context.sharedCommits && this.#early);
    this.#recovery = new ReceiptRecovery(parts);
    this.#withdrawals = new Withdrawals(context, this.#executors);
  }

  /**
   * Registers the executor of these commands.
   * @returns a function that starts their consumers
   */
  register(commands: readonly CommandType[], executor: Executor): () => Promise<Consumer[]> {
    for (const command of commands) this.#executors.set(command.definition.type, { command, executor });
    return async () => {
      this.calls.start();
      executor.limited?.limiter.start();
      const consumers = await consumeCommands(
        this.#context,
        commands,
        async (command, { lineage, inbox }, envelope) => {
          await this.#withdrawals.recordCarriedBy(envelope);
          await this.#deliveries.take({ command, executor, lineage }, envelope, inbox.consumer);
        },
        { record: (withdrawal) => this.#withdrawals.record(withdrawal) },
      );
      const receivers = commands.flatMap(
        (each) =>
          this.#context.sharedCommits?.addReceiver(
            each.queue,
            createReceiver(this.#parts, this.#early, each, executor),
          ) ?? [],
      );
      // The last of the list stops first, so no consumer waits for a call that never returns.
      return [
        { stop: async () => executor.limited?.limiter.leave() },
        { stop: () => this.#early.stop() },
        ...consumers,
        ...receivers,
        { stop: async () => this.#stop() },
      ];
    };
  }

  /** See `ReceiptRecovery.impliedBy`. */
  impliedBy(event: Envelope, cause: EventCause): Implied {
    return this.#recovery.impliedBy(event, cause);
  }

  /** See `ReceiptRecovery.doubt`. */
  doubt(command: DoubtfulCommand): Promise<boolean> {
    return this.#recovery.doubt(command);
  }

  #stop(): void {
    this.calls.stop();
    for (const { executor } of this.#executors.values()) executor.limited?.limiter.stop();
  }
}

/** The guard of a service, which all of its aggregates and workers share. */
export const guard: Part<Guard, never> = {
  kind: 'guard',
  uses: [commandSettings, receiptSettings],
  needs: () => ({ store: true, publishes: [CommandAnswered] }),
  create(context) {
    const value = new Guard(context);
    return {
      value,
      recovery: { implied: (event, cause) => value.impliedBy(event, cause), doubt: (command) => value.doubt(command) },
    };
  },
};
