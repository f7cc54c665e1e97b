import type { CommandType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { commandExchange } from '@tradewind/messages/names.ts';
import type { Needs } from '../parts/part.ts';

export interface WorkerQueue {
  /** It begins with the service's name and a dot. */
  name: string;
  /** The routing keys that the queue gets, such as `order.confirmed.*` on a topic exchange. */
  patterns: readonly string[];
}

/**
 * Returns a worker's command with the queue that it comes through, and what the worker needs of the broker.
 * @throws CodedError `declaration-invalid`
 */
export function bindQueue<Command extends CommandType>(
  worker: string,
  command: Command,
  queue: WorkerQueue | undefined,
): { queued: Command; needs: Needs } {
  if (command.exchange.name === commandExchange.name) {
    if (queue) refuseDeclaration(`the worker ${worker} can have no queue: its command has one already`);
    return { queued: command, needs: { handles: [command] } };
  }
  if (typeof queue?.name !== 'string' || !queue.patterns?.length)
    refuseDeclaration(
      `the worker ${worker} needs queue: { name, patterns }, since its command has an exchange of its own`,
    );
  const queued = Object.assign((data: unknown) => command(data), command, { queue: queue.name });
  // The worker's receipts are in the event store, which a service without events would lack.
  return { queued, needs: { store: true, handles: [queued], queues: [{ ...queue, command: queued }] } };
}
