import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Owner, OwnerAttributes } from '../../commands/owner.ts';
import type { CommandStep } from '../definition.ts';
import { defaultData } from '../step-flow.ts';

/**
 * Says whose aggregate a step's command may reach. An undo follows its step, and needs no check.
 * @param owner the customer who has started the saga, if one has.
 */
export function ownerAttributesOf(
  step: CommandStep,
  owner: Owner | undefined,
  data: unknown,
): OwnerAttributes | undefined {
  const ownerfield = step.owner ?? owner?.field;
  if (ownerfield === undefined || step.shared || step.undoes !== undefined) return undefined;
  const ownerid = ownerIdOf(step, owner, asRecord(data)[ownerfield]);
  return typeof ownerid === 'string' ? { ownerfield, ownerid } : undefined;
}

/** @param named the id in the owner's field of the command. */
function ownerIdOf(step: CommandStep, owner: Owner | undefined, named: unknown): unknown {
  if (step.owner !== undefined) return owner?.id ?? named;
  // The step's own function may name somebody else on purpose, but the caller's items may not.
  const isChosen = step.data !== defaultData && step.list === undefined;
  return isChosen || named === undefined ? named : owner?.id;
}
