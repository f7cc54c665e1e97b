import { count } from '@tradewind/chassis/config.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope, Lineage } from '@tradewind/messages/envelope.ts';
import { messageErrors } from '@tradewind/messages/errors.ts';
import { reviewOptions } from '@tradewind/messages/options.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import { describeUnknownField, findUnknownField } from '@tradewind/messages/unknown-field.ts';
import { CommandKept, type ConvertedAttribute } from '../commands/engine-events.ts';
import type { Part, PartContext } from '../parts/part.ts';
import { settings } from '../parts/settings.ts';

export const commandSettings = settings({
  PREFETCH: count.default(20).describe('Commands handled at the same time, for each queue'),
});

/** The metadata of a command that its handler gets besides the data. */
export interface CommandContext {
  /** The correlation and causation ids for the events that the command produces. */
  lineage: Lineage;
  /**
   * The inbox entry for the command. Commit it, with the events if there are any, so that the command takes effect
   * once.
   */
  inbox: { consumer: string; messageId: string };
  /** The command may have been handled before, at least in part. */
  redelivered: boolean;
  /** A process died or was cut off while it had this message. A redrive forgets that. */
  wasUnsettled?: boolean;
}

export type Handle<Command extends CommandType> = (
  command: ReturnType<Command>,
  context: CommandContext,
  envelope: Envelope,
) => Promise<unknown>;

export interface HandlerPart<Command extends CommandType = CommandType> extends Part<undefined> {
  readonly kind: 'handler';
  readonly commands: readonly Command[];
  /** The user's option `create`. */
  createHandle(context: PartContext): Handle<Command>;
}

/**
 * Declares a hand-written command handler. Unlike an aggregate or a worker, it must itself handle duplicate commands,
 * and commands that arrive after their compensation.
 */
export function handler<Command extends CommandType>(
  commands: readonly Command[],
  { uses = [], create, ...others }: { uses?: readonly Part[]; create(context: PartContext): Handle<Command> },
): Part<undefined> {
  const doubts = reviewOptions('a handler', others, { uses: 'plain', create: 'plain' });
  const part: HandlerPart<Command> = {
    kind: 'handler',
    uses: [commandSettings, ...uses],
    needs: () => ({ handles: commands, publishes: [CommandKept] }),
    warnings: () => doubts,
    commands,
    createHandle: create,
  };
  return part;
}

/**
 * Creates the function that validates a delivered command, and converts its values unless the sender has. A command with an
 * unknown field is left to a release that knows the field, like one of a newer version.
 */
export function commandDecoder<Command extends CommandType>(commands: readonly Command[]) {
  const decoder = new Decoder(commands);
  return (envelope: Envelope & ConvertedAttribute) => {
    const known = decoder.find(envelope);
    const field = known && findUnknownField(known.definition, envelope);
    if (field !== undefined)
      throw messageErrors.error('message-from-the-future', `${envelope.type}\n${describeUnknownField(field)}`);
    return (envelope.converted ? decoder.check(envelope) : decoder.parse(envelope)) as ReturnType<Command>;
  };
}

/** Returns the lineage of the events that a command produces. */
export function lineageOf({ id, correlationid, traceparent, tenant }: Envelope): Lineage {
  return { correlationid, causationid: id, ...(traceparent !== undefined && { traceparent }), ...tenantField(tenant) };
}
