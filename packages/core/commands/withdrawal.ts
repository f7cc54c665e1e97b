import { wireType } from '@tradewind/messages/codec.ts';
import { contract, type DataOf } from '@tradewind/messages/contract.ts';
import { z } from 'zod';

/**
 * The notice by which a saga takes back a command, since an operator has ended its step by hand or the saga is cancelled. It
 * travels through the command's own queue, and is stored in no stream.
 */
export const { CommandWithdrawn } = contract('engine', {
  events: {
    CommandWithdrawn: z.object({
      commandId: z.string(),
      /** The wire type of the command, without its version. */
      commandType: z.string(),
      /** What the operator says of the command's effect. It decides whether a compensation has something to undo. */
      effect: z.enum(['done', 'none', 'unknown']),
      /** For a compensation: the command that it undoes. */
      undoes: z.object({ id: z.string(), type: z.string() }).optional(),
      /** Set if the saga is cancelled. The receiver then goes by this field and `commandType` alone. */
      cancelled: z
        .object({
          commandId: z.string(),
          /** When the saga was cancelled, in epoch milliseconds. */
          at: z.number(),
          hasUndo: z.boolean(),
          /** Wire types of the events that mean the command had no effect, without versions. */
          unless: z.array(z.string()),
        })
        .optional(),
    }),
  },
}).events;

const NOTICE = wireType(CommandWithdrawn.definition);

export function isNotice({ type }: { type: string }): boolean {
  return type === NOTICE;
}

export type Withdrawal = DataOf<typeof CommandWithdrawn>;
export type Cancelled = NonNullable<Withdrawal['cancelled']>;

/** Returns the notice about a command of a cancelled saga. */
export function toCancelledNotice(commandType: string, cancelled: Cancelled): Withdrawal {
  return { commandId: cancelled.commandId, commandType, effect: 'unknown', cancelled };
}
