import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { UndoAttributes } from '../../commands/engine-events.ts';
import type { CommandDispatcher } from '../../commands/runtime/dispatcher.ts';
import type { Receiver } from '../../commands/runtime/shared-commits/shared-commits.ts';
import type { RunningWorker } from './call.ts';
import { createExecutor } from './executor.ts';
import type { WorkerContext, WorkerPool } from './pool.ts';

/** Gives a worker its command. @returns the function that starts it */
export function registerWorker(
  dispatcher: CommandDispatcher<WorkerPool>,
  command: CommandType,
  worker: RunningWorker,
): () => Promise<Stoppable[]> {
  const { service } = dispatcher;
  const { calls, suspects, noted } = service.workers;
  calls.add(command.queue);
  const startConsumers = dispatcher.register([command], {
    executor: createExecutor(service, command, worker),
    receiverOf: () => createReceiver(service, command, worker),
  });
  return async () => {
    suspects.start([command.queue]);
    return [{ stop: () => noted.stop() }, ...(await startConsumers())];
  };
}

/** Lets the commit that sends a command record that its call begins: see hand-over/. */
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
      if (envelope.undoes !== undefined || worker.retry) return undefined;
      const delayMs = context.tasks.delayOf?.(type.queue) ?? Infinity;
      return workers.noted.prepare(envelope, delayMs, { isConfined: worker.isConfined(), by });
    },
  };
}
