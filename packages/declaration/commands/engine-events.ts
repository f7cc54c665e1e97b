import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';

/** A message inside another, in the version that it was written in. */
export const wireMessage = z.object({ type: z.string(), data: z.unknown() });

/** The runtime's own answer to a command. Its `causationid` is the id of that command. */
export const { CommandAnswered } = contract('engine', {
  events: {
    CommandAnswered: {
      summary: 'A command had no effect, and the runtime answers it: with the first answer if it is a repeated one.',
      schema: z.discriminatedUnion('outcome', [
        z.object({ outcome: z.literal('done') }),
        z.object({ outcome: z.literal('rejected'), detail: z.string() }),
        z.object({ outcome: z.literal('events'), events: z.array(wireMessage) }),
      ]),
    },
  },
});

/** Extension attributes by which a compensation names the command that it undoes. */
export interface UndoAttributes {
  /** The id of that command. */
  undoes?: string;
  /** Its wire type, without the version. */
  undoestype?: string;
  /** Wire types of the events that say it had no effect, without versions, separated by spaces. */
  undoesunless?: string;
}
