import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Consumer } from '@tradewind/tasks/port.ts';
import type { Part, PartContext, CreatedPart } from '../../parts/part.ts';
import type { DoubtfulCommand, EventCause, Implied } from '../../parts/recovery.ts';
import { hasExpired } from '../../retention/runtime/late-messages.ts';
import { WorkerCalls } from '../../workers/runtime/calls.ts';
import { EarlyBegins } from '../../workers/runtime/early-begins.ts';
import { KnownStates } from '../../workers/runtime/known-states.ts';
import { Slots } from '../../workers/runtime/slots.ts';
import { Suspects } from '../../workers/runtime/suspects.ts';
import { dispatcher } from '../dispatcher.ts';
import { commandSettings } from '../handler.ts';
import { handlingsOf, replacesHandler } from '../handling.ts';
import { startConsumers } from './consume.ts';
import { toDelivered, type DispatchContext } from './delivered.ts';
import type { Executor } from './executor.ts';
import { handleCommand } from './handle-command.ts';
import { ReceiptRecovery } from './receipt-recovery.ts';
import { ReceiptStore } from './receipt-store.ts';
import { createReceiver } from './receiver.ts';
import { superviseExecutor } from './supervise.ts';
import { Withdrawals } from './withdrawals.ts';

/** Consumes the queues of a service's aggregates and workers, and sends each command on its way through handle-command.ts. */
export class CommandDispatcher {
  /** The calls that the service's workers run in this process. */
  readonly calls: WorkerCalls;
  /** The pauses and outages of the service's workers. */
  readonly states: KnownStates;
  readonly withdrawals: Withdrawals;
  readonly #context: PartContext;
  readonly #parts: DispatchContext;
  readonly #early: EarlyBegins;
  readonly #slots: Slots;
  readonly #suspects: Suspects;
  readonly #recovery: ReceiptRecovery;
  readonly #executors = new Map<string, { command: CommandType; executor: Executor }>();
  /** The consumers of all queues, while they run. */
  readonly #consumers = new Set<Consumer>();

  constructor(context: PartContext) {
    this.#context = context;
    this.calls = new WorkerCalls(context);
    this.states = new KnownStates(context);
    const receipts = new ReceiptStore(context);
    const handlings = handlingsOf(context);
    const parts = (this.#parts = { context, executors: this.#executors, handlings, receipts, calls: this.calls });
    this.#early = new EarlyBegins(parts);
    this.#slots = new Slots(context.use(commandSettings).PREFETCH);
    this.#suspects = new Suspects(context, receipts, this.calls);
    this.#recovery = new ReceiptRecovery(parts);
    this.withdrawals = new Withdrawals(context, this.#executors, (time) => hasExpired(context, time));
  }

  /**
   * Registers the executor of these commands.
   * @returns a function that starts their consumers
   */
  register(commands: readonly CommandType[], executor: Executor): () => Promise<Consumer[]> {
    for (const command of commands) this.#executors.set(command.definition.type, { command, executor });
    return async () => {
      const service = {
        ...this.#parts,
        slots: this.#slots,
        suspects: this.#suspects,
        early: this.#context.sharedCommits && this.#early,
      };
      this.calls.start();
      if (executor.actsOutside) this.#suspects.start(commands.map(({ queue }) => queue));
      executor.limited?.limiter.start();
      const consumers = await startConsumers(
        this.#context,
        commands,
        async (command, { lineage, inbox, wasUnsettled = false }, envelope) => {
          const copy = { id: envelope.id, time: envelope.time, queue: inbox.consumer, redelivered: wasUnsettled };
          await this.withdrawals.recordCarriedBy(envelope);
          await handleCommand(
            service,
            toDelivered(service, { command, executor, lineage, copy }, envelope),
            envelope,
            inbox.consumer,
          );
        },
        { withdrawals: this.withdrawals, supervisor: superviseExecutor(this.#context, commands, executor) },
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
        ...consumers.map((consumer) => this.#track(consumer)),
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

  /** See `Service.finishCalls`. The heartbeats go on meanwhile, so that no compensation overtakes a call. */
  async finishCalls(withinMs: number): Promise<void> {
    const cancel = this.#context.runtime.clock.after(withinMs, () => this.calls.stop(0));
    this.#stopWaiting();
    // The stop of the service reports a consumer that fails to stop.
    await Promise.allSettled([...this.#consumers].map((consumer) => consumer.stop()));
    cancel();
  }

  /** Returns a consumer that `finishCalls` stops too, and that stops only once. */
  #track(consumer: Consumer): Consumer {
    let stopping: Promise<void> | undefined;
    const tracked: Consumer = { stop: () => (this.#consumers.delete(tracked), (stopping ??= consumer.stop())) };
    this.#consumers.add(tracked);
    return tracked;
  }

  #stop(): void {
    this.calls.stop();
    this.#stopWaiting();
  }

  /** Sends the commands back to their queues whose calls have not begun. */
  #stopWaiting(): void {
    this.#suspects.stop();
    for (const { executor } of this.#executors.values()) executor.limited?.limiter.stop();
  }
}

/** The declared part, with the type of its value. */
export const dispatcherPart = dispatcher as Part<CommandDispatcher, never>;

export function createDispatcher(context: PartContext): CreatedPart<CommandDispatcher> {
  const value = new CommandDispatcher(context);
  return {
    value,
    finishCalls: (withinMs) => value.finishCalls(withinMs),
    recovery: { implied: (event, cause) => value.impliedBy(event, cause), doubt: (command) => value.doubt(command) },
  };
}
