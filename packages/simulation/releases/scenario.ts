import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Plan, Version } from '../plan/plan.ts';
import { platformScenario, runSimulation } from '../run-simulation.ts';
import type { Scenario } from '../scenario.ts';
import type { SimulatedSystem } from '../simulated-system.ts';
import { findUnsafeMoves } from './moves.ts';
import { createReleasePlan, finalVersionOf, type ReleaseRules } from './plan.ts';

/**
 * Builds the scenario in which a system is upgraded under its users. Clients outlive a release, so the visits and checks are
 * those of the old version. The invariants are those of the version that a run ends with.
 * @throws CodedError `declaration-invalid`
 */
export function releaseScenario(versions: Record<Version, SimulatedSystem>, rules: ReleaseRules): Scenario<Plan> {
  const names = new Set(Object.values(versions).flatMap(({ targets }) => targets.services.map(({ name }) => name)));
  const unknown = rules.order.find((name) => !names.has(name));
  if (unknown !== undefined) refuseDeclaration(`the order names ${unknown}, which is none of ${[...names].join(', ')}`);
  if (new Set(rules.order).size < rules.order.length) refuseDeclaration('the order names a service twice');
  const usual = platformScenario(versions.old);
  const { driver } = versions.old;
  const unsafe = findUnsafeMoves(versions).filter(({ invariant }) => !driver.ignore?.includes(invariant));
  return {
    ...usual,
    createPlan: (seed) => createReleasePlan(seed, versions, rules),
    async run(plan, options) {
      const outcome = await runSimulation(plan, { ...versions[finalVersionOf(plan)], driver, versions }, options);
      return { ...outcome, breaches: [...unsafe, ...outcome.breaches] };
    },
    async shrinkRest(plan, trial, breach) {
      const forward = { ...plan, ...(plan.release && { release: { upgrades: plan.release.upgrades } }) };
      const simpler = plan.release?.rollback && (await trial(forward)) ? forward : plan;
      return (await usual.shrinkRest?.(simpler, trial, breach)) ?? simpler;
    },
  };
}
