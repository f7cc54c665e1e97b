import { isAggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { describeUnique } from '@tradewind/core/unique/rule.ts';
import { VALUES_ARE_UNIQUE } from '@tradewind/upkeep/ledger/general/unique-values.ts';
import type { Breach } from '../checks/breach.ts';
import type { Versioned } from '../story/commits.ts';

/**
 * Judges a breach of the ledger after a release. It reports each stream with an event that only the other version knows.
 * That does harm only where an aggregate or a saga would load it, and not in the streams of a worker.
 */
export function judgeAfterRelease({ services, versions }: Versioned, breach: Breach): Breach[] {
  if (versions && isDuplicateOfOtherRule(Object.values(versions), breach)) return [];
  if (!/no schema knows$|this code knows that type only up to/.test(breach.detail)) return [breach];
  const owners = services.flatMap(({ parts }) => parts.filter((part) => isAggregate(part) || isSaga(part)));
  if (!owners.some((part) => breach.subject.startsWith(`${storedNameOf(part)}-`))) return [];
  return [{ invariant: 'each-stream-stays-readable', subject: breach.subject, detail: breach.detail }];
}

/** Whether a breach is a duplicate of an aggregate whose `unique` differs between the versions, so that one may allow it. */
function isDuplicateOfOtherRule(versions: System[], { invariant, subject, detail }: Breach): boolean {
  if (invariant !== VALUES_ARE_UNIQUE || !detail.startsWith('has the same ')) return false;
  const rules = versions
    .flatMap(({ services }) => services.flatMap(({ parts }) => parts.filter(isAggregate)))
    .filter((part) => subject.startsWith(`${storedNameOf(part)}-`))
    .map((part) => JSON.stringify(describeUnique(part.rules)));
  return new Set(rules).size > 1;
}
