import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Owner } from '../../commands/engine-events.ts';
import { bindToNamedOwner, type OwnerAttributes } from '../../commands/owner.ts';
import type { CommandStep } from '../definition.ts';
import { chooserOf } from '../step-flow.ts';

/**
 * Says whose aggregate a step's command may reach. An undo follows its step, and needs no check.
 * @param owner the customer who has started the saga, if one has.
 */
export function ownerAttributesOf(
  step: CommandStep,
  owner: Owner | undefined,
  { data, readInput }: { data: unknown; readInput(): unknown },
): OwnerAttributes | undefined {
  if (step.shared || step.undoes !== undefined) return undefined;
  if (step.owner === undefined) return owner && bindByRoute(step, owner, data);
  if (owner) return { ownerfield: step.owner, ownerid: owner.id };
  // A customer may have chosen the items of a list, so the input's own field goes first.
  const input = step.list === undefined ? {} : asRecord(readInput());
  return bindToNamedOwner(step, typeof input[step.owner] === 'string' ? input : data);
}

/** A step without `owner` is bound if its command has the field of the route's `owner`. */
function bindByRoute(step: CommandStep, { field, id }: Owner, data: unknown): OwnerAttributes | undefined {
  const named = asRecord(data)[field];
  if (named === undefined) return undefined;
  const ownerid = chooserOf(step) === 'step' ? named : id;
  return typeof ownerid === 'string' ? { ownerfield: field, ownerid } : undefined;
}
