import { wireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Task } from '@tradewind/tasks/port.ts';
import { EventWriter } from '../../../parts/own-events.ts';
import type { PartContext } from '../../../parts/part.ts';
import { CommandKept, type BacklogAttributes } from '../../engine-events.ts';
import { lineageOf } from '../../handler.ts';
import { SAGA_COMMAND_ID } from '../senders.ts';

// A restore loses the rows that were added since its backup, and their messages are gone. A saga sends its command again, and a
// recovery repeats those of the service's own reactions. Any other command is put into the log when it gets its row.

const KEPT = wireType(CommandKept.definition);

/** @param task has its personal values sealed, and is stored as it is */
export async function logKeptCommand(context: Pick<PartContext, 'contract' | 'runtime' | 'store'>, task: Task) {
  const { id, correlationid, resent, authtype, authid } = task.envelope as Envelope & BacklogAttributes;
  if (resent !== undefined || SAGA_COMMAND_ID.test(id) || id.startsWith(`${context.contract.service}.on.`)) return;
  const event = new EventWriter(context, correlationid, lineageOf(task.envelope)).message(CommandKept, task);
  const events = [{ ...event, ...(authtype && { authtype }), ...(authid && { authid }) }];
  await context.store.append([{ stream: `answers:${correlationid}`, expected: 'any', events }]);
}

/** Returns the command that an event has kept, if it is such an event. It is no answer to that command. */
export function findKeptCommand({ type, data }: Pick<Envelope, 'type' | 'data'>): Task | undefined {
  return type === KEPT ? (data as Task) : undefined;
}
