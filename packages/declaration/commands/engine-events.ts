import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';

/** A message inside another, in the version that it was written in. */
export const wireMessage = z.object({ type: z.string(), data: z.unknown() });

/** The runtime's own answer to a command. Its `causationid` is the id of that command. */
export const { CommandAnswered } = contract('engine', {
  events: {
    CommandAnswered: {
      summary: 'A command led to no event, and the runtime answers it: with the first answer if it is a repeated one.',
      schema: z.discriminatedUnion('outcome', [
        z.object({ outcome: z.literal('done') }).meta({ description: 'There was nothing to do.' }),
        z.object({ outcome: z.literal('accepted') }).meta({ description: 'A worker ran, and had no event.' }),
        z.object({ outcome: z.literal('rejected'), detail: z.string() }),
        z.object({ outcome: z.literal('events'), events: z.array(wireMessage) }),
      ]),
    },
  },
});

const MAX_DETAIL_LENGTH = 500;

/** Any text as the detail of a rejection: short, and without what a store refuses. */
export function toDetail(text: string): string {
  return text.slice(0, MAX_DETAIL_LENGTH).toWellFormed().replaceAll('\0', '\uFFFD');
}

/** Extension attributes by which a compensation names the command that it undoes. */
export interface UndoAttributes {
  /** The id of that command. */
  undoes?: string;
  /** Its wire type, without the version. */
  undoestype?: string;
  /** Wire types of the events that say it had no effect, without versions, separated by spaces. */
  undoesunless?: string;
}
