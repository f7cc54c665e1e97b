import { isAggregate } from '@tradewind/declaration/parts/aggregate.ts';
import { storedNameOf } from '@tradewind/declaration/stored-names.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { isSaga } from '@tradewind/sagas/saga.ts';
import type { Breach } from '../checks/breach.ts';

/**
 * Judges a breach of the ledger after a release. It reports each stream with an event that only the other version knows.
 * That does harm only where an aggregate or a saga would load it, and not in the streams of a worker.
 */
export function judgeAfterRelease({ services }: System, breach: Breach): Breach[] {
  if (!/no schema knows$|this code knows that type only up to/.test(breach.detail)) return [breach];
  const owners = services.flatMap(({ parts }) => parts.filter((part) => isAggregate(part) || isSaga(part)));
  if (!owners.some((part) => breach.subject.startsWith(`${storedNameOf(part)}-`))) return [];
  return [{ invariant: 'each-stream-stays-readable', subject: breach.subject, detail: breach.detail }];
}
