import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Tracer } from '@tradewind/chassis/tracer.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { commandHandler } from '@tradewind/tasks/command-handler.ts';
import type { Delivery, DeliveryOutcome } from '@tradewind/tasks/port.ts';
import type { CommandName, CommandOf } from '../events/catalogue/commands.ts';
import { decodeCommand } from '../events/codec.ts';

/**
 * Matches the only errors that use up no attempt. `commandHandler` would also spare a program's own `…-unavailable`.
 */
const OUTAGE = /^(store|log|tasks|provider)-unavailable: /;

/** Creates a `commandHandler` for the commands of the shop. */
export function taskHandler<Name extends CommandName>(
  handle: (command: CommandOf<Name>, envelope: Envelope) => Promise<void>,
  logger: Logger,
  tracing: { tracer?: Tracer | undefined; system?: string } = {},
): (delivery: Delivery) => Promise<DeliveryOutcome> {
  const consume = commandHandler(decodeCommand<Name>, handle, logger, tracing);
  return async (delivery) => {
    const outcome = await consume(delivery);
    return 'uncounted' in outcome ? { ...outcome, uncounted: OUTAGE.test(outcome.reason) } : outcome;
  };
}
