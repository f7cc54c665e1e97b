import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Tracer } from '@tradewind/chassis/tracer.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { commandHandler } from '@tradewind/tasks/command-handler.ts';
import type { Delivery, DeliveryOutcome } from '@tradewind/tasks/port.ts';
import type { CommandName, CommandOf } from '../catalogue.ts';
import { decodeCommand } from '../codec.ts';

/** `commandHandler` for the commands of the shop. */
export function taskHandler<Name extends CommandName>(
  handle: (command: CommandOf<Name>, envelope: Envelope) => Promise<void>,
  logger: Logger,
  tracing: { tracer?: Tracer | undefined; system?: string } = {},
): (delivery: Delivery) => Promise<DeliveryOutcome> {
  return commandHandler(decodeCommand<Name>, handle, logger, tracing);
}
