import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import type { Withdrawal } from './withdrawal.ts';

/** A message embedded in another message, in the version in which it was written. */
export const wireMessage = z.object({ type: z.string(), data: z.unknown() });

export const ownerSchema = z.object({ field: z.string(), id: z.string() });

/** The customer for whom a saga acts, and the field in which an aggregate names its owner. */
export type Owner = z.infer<typeof ownerSchema>;

/** The events that the runtime stores about a command. Their `causationid` is the command's id. */
export const { CommandAnswered, CommandKept } = contract('engine', {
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
    CommandKept: {
      summary:
        'A command that nobody would send again has left its queue, and waits in the database. After a restore, a recovery sends it again from this event.',
      schema: z.object({ exchange: z.string(), routingKey: z.string(), envelope: z.looseObject(wireMessage.shape) }),
    },
  },
});

/** The reason for which a recovery cancels a saga whose events were lost. */
export const SAGA_LOST = 'saga-lost';

const MAX_DETAIL_LENGTH = 500;

/** Turns any text into the detail of a rejection: shortened, and without characters that a store refuses. */
export function toDetail(text: string): string {
  return text.slice(0, MAX_DETAIL_LENGTH).toWellFormed().replaceAll('\0', '\uFFFD');
}

/** The extension attribute of a command whose schema has conversions, if its sender has run them. */
export interface ConvertedAttribute {
  converted?: boolean;
}

/** The extension attributes by which a command finds its place among those that wait. */
export interface BacklogAttributes {
  /** True on each copy that a saga sends after the first. False on a first one whose id does not show that a saga has sent it. */
  resent?: boolean;
  /** For the command of a reaction: when the log took its event, and the event's position in its stream. */
  sequence?: string;
  /** For the command of a reaction: a digest of the reaction's name and its event's stream. */
  stream?: string;
  /** Set if the command waits for the earlier ones of that stream. */
  serial?: boolean;
  /** The id of the command that was sent before this one for that stream, and the time of its event. */
  follows?: string;
  followsat?: string;
  /** A later command with the same value replaces this one while it waits. */
  series?: string;
  /** Set on a dead letter whose key has gone on without it. */
  late?: boolean;
}

/** The extension attribute of an answer that its saga has taken in the answer's own commit. */
export interface TakenAttribute {
  taken?: boolean;
}

/** The extension attribute of the answer to a compensation. By it, a recovery finds the receipt without knowing the saga. */
export interface UndidAttribute {
  /** The id of the command that was to be undone. */
  undid?: string;
}

/** Extension attributes by which a compensation names the command that it undoes. */
export interface UndoAttributes {
  /** The id of the command to undo. */
  undoes?: string;
  /** The wire type of the command to undo, without its version. */
  undoestype?: string;
  /** Wire types of the events that mean the original command had no effect, without versions, separated by spaces. */
  undoesunless?: string;
  /** Wire types of the events that mean it was done, in the same form. */
  undoesdone?: string;
  /** Set if an operator has ended the original command's step by hand: what the operator says of its effect. */
  undoeseffect?: Withdrawal['effect'];
}
