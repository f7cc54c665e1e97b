import { contract, type DataOf } from '@tradewind/messages/contract.ts';
import { z } from 'zod';

/**
 * The notice by which a saga takes back a command, since an operator has ended its step by hand. It travels through the
 * command's own queue, and is stored in no stream.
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
    }),
  },
}).events;

export type Withdrawal = DataOf<typeof CommandWithdrawn>;
