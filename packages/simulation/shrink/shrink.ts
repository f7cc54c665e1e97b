import type { Breach } from '../checks/breach.ts';
import type { Scenario, SeedPlan, Trial } from '../scenario.ts';
import { minimise } from './minimise.ts';

interface ShrinkOptions {
  /** Maximum number of runs. */
  most: number;
  onRun(tried: number): void;
}

/** Shrinks a plan to few faults, then to a small workload, that still break the invariant of `breach`. */
export async function shrink<P extends SeedPlan>(
  scenario: Pick<Scenario<P>, 'run' | 'shrinkRest'>,
  broken: P,
  breach: Breach,
  { most, onRun }: ShrinkOptions,
): Promise<{ plan: P; tried: number }> {
  let tried = 0;
  const trial: Trial<P> = async (plan) => {
    if (tried >= most) return undefined;
    onRun((tried += 1));
    const outcome = await scenario.run(plan);
    return outcome.breaches.some(({ invariant }) => invariant === breach.invariant) ? outcome : undefined;
  };
  const breaks = async (plan: P) => (await trial(plan)) !== undefined;
  const fewerFaults = async (plan: P): Promise<P> => {
    if (plan.faults.length === 0 || (await breaks({ ...plan, faults: [] }))) return { ...plan, faults: [] };
    return { ...plan, faults: await minimise(plan.faults, (faults) => breaks({ ...plan, faults })) };
  };
  let plan = await fewerFaults(broken);
  // If the check also fails without any step, but with another detail, it needs the steps. They are then not shrunk,
  // since leaving one out would fail the check for that reason alone.
  const idle = breach.needsWorkload && (await trial({ ...plan, steps: [], faults: [] }));
  if (idle && !idle.breaches.some(({ detail }) => detail === breach.detail)) return { plan, tried };
  plan = { ...plan, steps: await minimise(plan.steps, (steps) => breaks({ ...plan, steps })) };
  plan = await fewerFaults(plan);
  plan = (await scenario.shrinkRest?.(plan, trial, breach)) ?? plan;
  return { plan, tried };
}
