import { commandExchange } from '@tradewind/messages/names.ts';
import type { Needs } from '../parts/part.ts';

type QueueNeeds = Required<Pick<Needs, 'handles' | 'queues'>>;

/** Whether a command is sent through the shared command exchange, to a queue named after the command. */
export function hasOwnQueue({ exchange }: { exchange: { name: string } }): boolean {
  return exchange.name === commandExchange.name;
}

/**
 * Returns the durable queues of a service: one for each command that it gets through the shared command exchange, and
 * those that its parts declare in `queues`.
 */
export function queuesOf({ handles, queues }: QueueNeeds): QueueNeeds['queues'] {
  const own = handles
    .filter(hasOwnQueue)
    .map((command) => ({ name: command.queue, command, patterns: [command.queue] }));
  return [...own, ...queues];
}
