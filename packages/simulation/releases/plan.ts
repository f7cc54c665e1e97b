import type { Random } from '@tradewind/chassis/random.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { between, chance, shuffle } from '../plan/draw.ts';
import type { FaultKind, ReplicaId } from '../plan/faults.ts';
import { withOccasionalFaults } from '../plan/occasional-faults.ts';
import { createUsualPlan, type Plan, type Planner, type Version } from '../plan/plan.ts';
import type { FaultTargets } from '../plan/targets.ts';

/** What a team promises about how it deploys. */
export interface ReleaseRules {
  /** Services that are upgraded one after the other, each with all its replicas. */
  order: readonly string[];
  rollsBack: boolean;
}

/** These faults park or reject messages on purpose, need routes that only one version may have, or would hold up the roll-out. */
const LEFT_OUT: FaultKind[] = ['poison', 'poison-record', 'rebuild', 'cancellation', 'away'];

/** Creates the plan of a seed in the scenario `release`: the old version's users, a third of its usual faults, its occasional ones, and an upgrade. */
export function createReleasePlan(
  seed: number,
  versions: { old: { targets: FaultTargets; driver: Planner }; new: { targets: FaultTargets } },
  { order, rollsBack }: ReleaseRules,
): Plan {
  const plan = createUsualPlan(seed, versions.old);
  const occasional = withOccasionalFaults<Plan>({ ...plan, faults: [] }, versions.old.targets).faults;
  const random = seededRandom(`${seed}:release`);
  const names = new Set(
    [versions.old, versions.new].flatMap(({ targets }) => targets.services.map(({ name }) => name)),
  );
  // The two versions of a service meet only if it has two replicas.
  const replicas = Object.fromEntries(
    [...names].map((name) => [name, chance(random, 0.6) ? 2 : (plan.replicas[name] ?? 1)]),
  );
  const upgrades = drawOrder(random, replicas, order).map((replica) => ({ replica, afterMs: drawPause(random) }));
  const rollback = {
    upgrades: Math.min(between(random, 1, 2 * upgrades.length), upgrades.length),
    afterMs: between(random, 0, 2_500),
  };
  const usual = plan.faults.filter(
    ({ kind }) => kind !== 'slow-server' && chance(random, 1 / 3) && !LEFT_OUT.includes(kind),
  );
  const fitting = occasional.filter((fault) => !('replica' in fault) || replicas[fault.replica.service] === 2);
  return {
    ...plan,
    replicas,
    faults: [...usual, ...fitting].sort((a, b) => a.at - b.at),
    release: { upgrades, ...(chance(random, 0.5) && rollsBack && { rollback }) },
  };
}

/** Returns the version that a run ends with. */
export function finalVersionOf({ release }: Plan): Version {
  return release?.rollback ? 'old' : 'new';
}

/** Shuffles the replicas. Those of the ordered services then swap places until they are in that order. */
function drawOrder(random: Random, replicas: Plan['replicas'], order: readonly string[]): ReplicaId[] {
  const all = Object.entries(replicas).flatMap(([service, length]) =>
    Array.from({ length }, (_, index) => ({ service, index })),
  );
  const shuffled = shuffle(random, all);
  const ordered = order.flatMap((name) => shuffled.filter(({ service }) => service === name));
  return shuffled.map((replica) => (order.includes(replica.service) && ordered.shift()) || replica);
}

/** Most pauses are short. A long one keeps a mix of versions up during a burst of visits. */
function drawPause(random: Random): number {
  return chance(random, 0.7) ? between(random, 0, 200) : between(random, 200, 2_500);
}
