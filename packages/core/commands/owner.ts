import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type CommandType, type Named } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import type { Owner } from './engine-events.ts';

/** The options by which a step or a reaction says whose aggregate its command may reach. */
export interface Reach {
  /** The field in which the aggregate must have the customer's id. */
  owner?: string | undefined;
  /** Says that the aggregate may be anybody's. */
  shared?: boolean | undefined;
}

/** @throws CodedError `declaration-invalid` */
export function checkReach(subject: string, { owner, shared }: Reach): void {
  if (owner !== undefined && shared) refuseDeclaration(`${subject} has an owner and is shared: choose one`);
}

/** The extension attributes of a command that may reach only one customer's aggregate. */
export interface OwnerAttributes {
  ownerfield?: string;
  ownerid?: string;
}

/** The options of a reaction or a schedule, with the place of its declaration. */
export type DeclaredReach = Reach & { declaredAt: Error };

/**
 * Checks the options of a reaction or a schedule that sends this command.
 * @throws CodedError `declaration-invalid`
 */
export function toReach(subject: string, { owner, shared }: Reach, command: CommandType): DeclaredReach {
  checkReach(subject, { owner, shared });
  if (owner !== undefined && !hasField(command, owner))
    refuseDeclaration(`${subject} has the owner ${owner}, which is not a field of ${nameOf(command)}`);
  return { owner, shared, declaredAt: new Error(`${subject} is declared here`) };
}

/** Binds a command to the customer whom its own data names. One that names nobody reaches no aggregate that has an owner. */
export function bindToNamedOwner(reach: Reach | undefined, data: unknown): OwnerAttributes | undefined {
  const ownerfield = reach?.owner;
  if (ownerfield === undefined) return undefined;
  const named = asRecord(data)[ownerfield];
  return { ownerfield, ownerid: typeof named === 'string' ? named : '' };
}

export function hasField({ definition }: CommandType, field: string): boolean {
  return field in asRecord(asRecord(definition.schema)['shape']);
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
