import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import { conversionsIn } from '@tradewind/messages/conversions.ts';
import type { Lineage, NewEvent } from '@tradewind/messages/envelope.ts';
import { EventWriter } from '../../parts/own-events.ts';
import type { PartContext } from '../../parts/part.ts';
import type { CausedAt } from '../../retention/runtime/late-messages.ts';
import type { BacklogAttributes, ConvertedAttribute } from '../engine-events.ts';
import type { OwnerAttributes } from '../owner.ts';

/**
 * Builds a command that no saga waits for. Its receiver handles all commands with one id once.
 * @param data as `checkMadeData` returns it.
 */
export function commandTask(
  context: Pick<PartContext, 'contract' | 'runtime'>,
  command: CommandType,
  data: unknown,
  { id, attributes, ...lineage }: Lineage & { id: string; attributes?: BacklogAttributes & CausedAt & OwnerAttributes },
): OutgoingTask {
  const message = new EventWriter(context, lineage.correlationid, lineage).message(command, data, id);
  return toTask(command, { ...message, ...attributes }, lineage.correlationid);
}

/** Addresses the message of a command to the queue of its receiver. */
export function toTask(command: CommandType, message: NewEvent, subject: string): OutgoingTask {
  const converted: ConvertedAttribute = conversionsIn(command.definition.schema).length > 0 ? { converted: true } : {};
  return {
    exchange: command.exchange.name,
    routingKey: command.queue,
    envelope: { ...message, ...converted, subject },
  };
}
