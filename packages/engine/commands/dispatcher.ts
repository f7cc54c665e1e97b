import { receiptFormOf, dispatcher } from '@tradewind/declaration/commands/dispatcher.ts';
import { handlingsOf, replacesHandler } from '@tradewind/declaration/commands/handling.ts';
import type { Part, PartContext, CreatedPart } from '@tradewind/declaration/part.ts';
import { commandSettings } from '@tradewind/declaration/parts/handler.ts';
import type { DoubtfulCommand, EventCause, Implied } from '@tradewind/declaration/recovery.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Consumer } from '@tradewind/tasks/port.ts';
import { WorkerCalls } from '../workers/calls.ts';
import { Slots } from '../workers/slots.ts';
import { consumeCommands } from './consume.ts';
import { toDelivered, type DispatchContext } from './delivered.ts';
import { EarlyBegins } from './early-begins.ts';
import type { Executor } from './executor.ts';
import { handleCommand } from './handle-command.ts';
import { ReceiptRecovery } from './receipt-recovery.ts';
import { ReceiptStore } from './receipt-store.ts';
import { createReceiver } from './receiver.ts';
import { Withdrawals } from './withdrawals.ts';

/** Consumes the queues of a service's aggregates and workers, and sends each command on its way through handle-command.ts. */
export class CommandDispatcher {
  /** The calls that the service's workers run in this process. */
  readonly calls: WorkerCalls;
  readonly withdrawals: Withdrawals;
  readonly #context: PartContext;
  readonly #parts: DispatchContext;
  readonly #early: EarlyBegins;
  readonly #slots: Slots;
  readonly #recovery: ReceiptRecovery;
  readonly #executors = new Map<string, { command: CommandType; executor: Executor }>();

  constructor(context: PartContext) {
    this.#context = context;
    this.calls = new WorkerCalls(context);
    const receipts = new ReceiptStore(context, receiptFormOf(context));
    const handlings = handlingsOf(context);
    const parts = (this.#parts = { context, executors: this.#executors, handlings, receipts, calls: this.calls });
    this.#early = new EarlyBegins(parts);
    this.#slots = new Slots(context.use(commandSettings).PREFETCH);
    this.#recovery = new ReceiptRecovery(parts);
    this.withdrawals = new Withdrawals(context, this.#executors);
  }

  /**
   * Registers the executor of these commands.
   * @returns a function that starts their consumers
   */
  register(commands: readonly CommandType[], executor: Executor): () => Promise<Consumer[]> {
    for (const command of commands) this.#executors.set(command.definition.type, { command, executor });
    return async () => {
      const service = { ...this.#parts, slots: this.#slots, early: this.#context.sharedCommits && this.#early };
      this.calls.start();
      executor.limited?.limiter.start();
      const consumers = await consumeCommands(
        this.#context,
        commands,
        async (command, { lineage, inbox }, envelope) => {
          await this.withdrawals.recordCarriedBy(envelope);
          await handleCommand(
            service,
            toDelivered(service, { command, executor, lineage }, envelope),
            envelope,
            inbox.consumer,
          );
        },
        { record: (withdrawal) => this.withdrawals.record(withdrawal) },
      );
      // A shared commit has room for one inbox row, which is its first step's.
      const sharing = commands.filter(({ definition }) => !replacesHandler(service.handlings.get(definition.type)));
      const receivers = sharing.flatMap(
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

/** The declared part, with the type of its value. */
export const dispatcherPart = dispatcher as Part<CommandDispatcher, never>;

export function createDispatcher(context: PartContext): CreatedPart<CommandDispatcher> {
  const value = new CommandDispatcher(context);
  return {
    value,
    recovery: { implied: (event, cause) => value.impliedBy(event, cause), doubt: (command) => value.doubt(command) },
  };
}
