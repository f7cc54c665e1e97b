import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Owner } from '../../commands/engine-events.ts';
import { toOwnerAttributes, type OwnerAttributes } from '../../commands/owner.ts';
import type { CommandStep } from '../definition.ts';
import { chooserOf } from '../step-flow.ts';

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
  return toOwnerAttributes(ownerfield, ownerIdOf(step, owner, asRecord(data)[ownerfield]));
}

/** @param named the id in the owner's field of the command. */
function ownerIdOf(step: CommandStep, owner: Owner | undefined, named: unknown): unknown {
  if (step.owner !== undefined) return owner?.id ?? named;
  return chooserOf(step) === 'step' || named === undefined ? named : owner?.id;
}
