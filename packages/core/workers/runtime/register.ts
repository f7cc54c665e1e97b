import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { UndoAttributes } from '../../commands/engine-events.ts';
import type { CommandDispatcher } from '../../commands/runtime/dispatcher.ts';
import type { Receiver } from '../../commands/runtime/shared-commits/shared-commits.ts';
import type { RunningWorker } from './call.ts';
import { createExecutor } from './handle-command.ts';
import type { WorkerContext, WorkerPool } from './pool.ts';

/** Gives a worker its command. @returns the function that starts it */
export function registerWorker(
  dispatcher: CommandDispatcher<WorkerPool>,
  command: CommandType,
  worker: RunningWorker,
): () => Promise<Stoppable[]> {
  const { service } = dispatcher;
  const { calls, suspects, early, limiters } = service.workers;
  const limiter = worker.limited?.limiter;
  calls.add(command.queue);
  if (limiter) limiters.add(limiter);
  const startConsumers = dispatcher.register([command], {
    executor: createExecutor(service, worker),
    receiverOf: () => createReceiver(service, command, worker),
    // The worker's receipt decides its retries.
    supervisor: { check: ({ envelope }) => worker.gate.check(envelope), run: (_, handle) => handle() },
  });
  return async () => {
    suspects.start([command.queue]);
    limiter?.start();
    return [{ stop: async () => limiter?.leave() }, { stop: () => early.stop() }, ...(await startConsumers())];
  };
}

/** Lets the commit that sends a command record that its call begins: see early-begins.ts. */
function createReceiver(
  { context, workers, handlings }: WorkerContext,
  type: CommandType,
  worker: RunningWorker,
): Receiver {
  const by = handlings.get(type.definition.type);
  return {
    answers: false,
    async prepare(envelope: Envelope & UndoAttributes) {
      // A compensation depends on its command's receipt, and so does a call that may be held back.
      if (envelope.undoes !== undefined || worker.limited || worker.retry || !worker.gate.isOpen) return undefined;
      const delayMs = context.tasks.delayOf?.(type.queue) ?? Infinity;
      return workers.early.prepare(envelope, delayMs, { isConfined: worker.isConfined(), by });
    },
  };
}
