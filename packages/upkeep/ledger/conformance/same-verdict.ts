import type { OpenBreach } from '../acknowledgements/list.ts';
import type { CheckResult } from '../check-result.ts';
import type { CheckOptions } from '../check.ts';
import { States } from '../states.ts';
import { createSpillFile } from '../system/spill-file.ts';
import { withStateFile } from '../system/state-file.ts';

type Check = (options: Partial<CheckOptions>) => Promise<CheckResult>;

/** Runs a check with a state file, and with few states in memory. */
export function checkWithState(file: string, check: Check, options: Partial<CheckOptions> = {}): Promise<CheckResult> {
  const spill = createSpillFile();
  return withStateFile(file, (opened) =>
    check({ ...options, states: new States({ maxStates: 8, spill, file: opened }) }),
  ).finally(spill.close);
}

/** Returns all that a check finds, in a form that does not depend on the order in which it came upon the breaches. */
export async function verdictOf(check: Check) {
  const breaches: OpenBreach[] = [];
  const { reading, invariants, ...rest } = await check({ onBreach: (breach) => breaches.push(breach) });
  const found = {
    ...rest,
    summary: undefined,
    invariants: invariants.map((each) => ({ ...each, breaches: each.breaches.count })),
    breaches: breaches.map((each) => JSON.stringify(each)).sort(),
  };
  return { reading, found };
}
