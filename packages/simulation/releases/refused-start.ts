import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { startupErrors } from '@tradewind/host/errors.ts';
import { declarationErrors } from '@tradewind/messages/declaration-error.ts';
import type { Breach } from '../checks/breach.ts';
import { nameOfReplica } from '../faults/describe-fault.ts';
import type { ReplicaId } from '../plan/faults.ts';
import type { Version } from '../plan/plan.ts';

export const ROLLS_OUT = 'the-release-rolls-out';

export function nameOfVersion(replica: ReplicaId, version: Version): string {
  return `the ${version} version of ${nameOfReplica(replica)}`;
}

/** Returns the breach for a start during a release that has failed; undefined unless the declaration was refused. */
export function toRefusedStart(replica: ReplicaId, version: Version, error: unknown): Breach | undefined {
  if (!startupErrors.is(error, 'data-orphaned') && !declarationErrors.is(error, 'declaration-invalid'))
    return undefined;
  return {
    invariant: ROLLS_OUT,
    subject: nameOfVersion(replica, version),
    detail: `it does not start: ${errorMessage(error)}`,
  };
}
