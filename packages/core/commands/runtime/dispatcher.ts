import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Consumer } from '@tradewind/tasks/port.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { hasExpired } from '../../retention/runtime/late-messages.ts';
import { handlingsOf, replacesHandler } from '../handling.ts';
import { startConsumers } from './consume.ts';
import { toDelivered, type DispatchContext, type Executor, type Workers } from './delivered.ts';
import { awaitPredecessor, hasPredecessor } from './predecessor.ts';
import { ReceiptRecovery } from './receipt-recovery.ts';
import { ReceiptStore } from './receipt-store.ts';
import type { Receiver } from './shared-commits/shared-commits.ts';
import { Withdrawals } from './withdrawals.ts';

/** What an aggregate or a worker gives the dispatcher. */
interface Registration {
  executor: Executor;
  /** Lets the part take a command in the commit that sends it. */
  receiverOf(command: CommandType): Receiver;
}

/** Consumes the queues of a service's aggregates and workers, and hands each command to its executor. */
export class CommandDispatcher<Pool extends Workers = Workers> {
  readonly service: DispatchContext<Pool>;
  readonly withdrawals: Withdrawals;
  readonly #executors = new Map<string, { command: CommandType; executor: Executor }>();
  /** The consumers of all queues, while they run. */
  readonly #consumers = new Set<Consumer>();

  constructor(context: PartContext, openWorkers: (context: PartContext, receipts: ReceiptStore) => Pool) {
    const receipts = new ReceiptStore(context);
    const executors = this.#executors;
    this.service = {
      context,
      executors,
      handlings: handlingsOf(context),
      receipts,
      workers: openWorkers(context, receipts),
    };
    this.withdrawals = new Withdrawals(context, executors, (time) => hasExpired(context, time));
  }

  /** @returns a function that starts the consumers of these commands */
  register(commands: readonly CommandType[], { executor, receiverOf }: Registration): () => Promise<Stoppable[]> {
    const { service, withdrawals } = this;
    const { context, workers, handlings } = service;
    for (const command of commands) this.#executors.set(command.definition.type, { command, executor });
    return async () => {
      workers.start();
      const consumers = await startConsumers(
        context,
        commands,
        async (command, { lineage, inbox, wasUnsettled = false }, envelope, turn) => {
          const copy = { id: envelope.id, time: envelope.time, queue: inbox.consumer, redelivered: wasUnsettled };
          if (hasPredecessor(envelope)) await awaitPredecessor(context, copy.queue, envelope, turn);
          const recording = withdrawals.recordCarriedBy(envelope);
          if (recording) await recording;
          await executor.handle(toDelivered(service, { command, executor, lineage, copy, turn }, envelope));
        },
        withdrawals,
      );
      // A shared commit has room for one inbox row, which is its first step's.
      const sharing = commands.filter(({ definition }) => !replacesHandler(handlings.get(definition.type)));
      const receivers = sharing.flatMap(
        (each) => context.sharedCommits?.addReceiver(each.queue, receiverOf(each)) ?? [],
      );
      // The last of the list stops first, so no consumer waits for a call that never returns.
      const stopWorkers = async () => {
        workers.stop();
        workers.stopWaiting();
      };
      return [...consumers.map((consumer) => this.#track(consumer)), ...receivers, { stop: stopWorkers }];
    };
  }

  /** See `Service.finishCalls`. The heartbeats go on meanwhile, so that no compensation overtakes a call. */
  async finishCalls(withinMs: number): Promise<void> {
    const { context, workers } = this.service;
    const cancel = context.runtime.clock.after(withinMs, () => workers.stop(0));
    workers.stopWaiting();
    // The stop of the service reports a consumer that fails to stop.
    await Promise.allSettled([...this.#consumers].map((consumer) => consumer.stop()));
    cancel();
  }

  /** Returns a consumer that `finishCalls` stops too, and that stops only once. */
  #track(consumer: Consumer): Consumer {
    let stopping: Promise<void> | undefined;
    const tracked: Consumer = {
      stop: () => {
        this.#consumers.delete(tracked);
        return (stopping ??= consumer.stop());
      },
    };
    this.#consumers.add(tracked);
    return tracked;
  }
}

export function createDispatcher(
  ...given: ConstructorParameters<typeof CommandDispatcher>
): CreatedPart<CommandDispatcher> {
  const value = new CommandDispatcher(...given);
  const recovery = new ReceiptRecovery(value.service);
  return {
    value,
    finishCalls: (withinMs) => value.finishCalls(withinMs),
    recovery: {
      implied: (event, cause) => recovery.impliedBy(event, cause),
      doubt: (command) => recovery.doubt(command),
    },
  };
}
