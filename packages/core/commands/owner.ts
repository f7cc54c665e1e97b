import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';

/** The customer for whom a saga acts, and the field in which an aggregate names its owner. */
export interface Owner {
  field: string;
  id: string;
}

/** The extension attributes of a step's command that may reach only an aggregate of the saga's owner. */
export interface OwnerAttributes {
  ownerfield?: string;
  ownerid?: string;
}

export type OwnedCommand = Named & { owner?: Owner };

export function withOwner(command: Named, { ownerfield, ownerid }: OwnerAttributes): OwnedCommand {
  return ownerfield === undefined || ownerid === undefined
    ? command
    : { ...command, owner: { field: ownerfield, id: ownerid } };
}

/**
 * Refuses a command for another customer's aggregate. One whose field is empty has no owner yet.
 * @param fields the aggregate's state, with its id.
 */
export function checkSameOwner({ field, id }: Owner, name: string, fields: unknown): void {
  const found = asRecord(fields)[field];
  if (typeof found === 'string' && found !== '' && found !== id)
    throw new Refusal('aggregate-unknown', `There is no such ${name} with this ${field}.`);
}
