import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { ledgerBreaches } from './find-breaches.ts';

/**
 * Runs the ledger on the system as it is at this moment, and reports the breaches of invariants that must always hold. A
 * row or a level that is wrong only for a while would be right again at the end of the run.
 */
export function checkDuringRun({ plan, system, durable, clock, scheduler, breaches }: Simulation): void {
  // After a restore, and between two versions, the ledger is right to object until the run has ended.
  if (plan.restorable || plan.release) return;
  const report = ({ invariants }: CheckResult) =>
    breaches.push(...ledgerBreaches({ invariants: invariants.filter(({ kind }) => kind === 'always') }));
  const checking = check(system, memorySources(system, durable, clock), { now: clock.now() });
  // An audit may count on a system at rest, and throw now. If it also throws at the end, that is reported.
  scheduler.standStillFor(checking.then(report, () => undefined));
}
