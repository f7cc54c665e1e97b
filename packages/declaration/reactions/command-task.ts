import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import { conversionsIn } from '@tradewind/messages/conversions.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import type { ConvertedAttribute } from '../commands/engine-events.ts';
import { EventWriter } from '../commands/own-events.ts';
import type { PartContext } from '../part.ts';

/**
 * Builds a command that no saga waits for. Its receiver handles all commands with one id once.
 * @param data as `checkMadeData` returns it.
 */
export function commandTask(
  context: Pick<PartContext, 'contract' | 'runtime'>,
  command: CommandType,
  data: unknown,
  { id, ...lineage }: Lineage & { id: string },
): OutgoingTask {
  const converted: ConvertedAttribute = conversionsIn(command.definition.schema).length > 0 ? { converted: true } : {};
  const message = new EventWriter(context, lineage.correlationid, lineage).message(command, data, id);
  const envelope = { ...message, ...converted, subject: lineage.correlationid };
  return { exchange: command.exchange.name, routingKey: command.queue, envelope };
}
