import type { Random } from '@tradewind/chassis/random.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { drawDeadKeys, drawHungCall, drawOddRetryAfter } from './draw-provider-faults.ts';
import { drawDatabaseClockJump, drawFreeze, drawTopicLag } from './draw-time-faults.ts';
import { chance } from './draw.ts';
import type { Fault } from './faults.ts';
import type { FaultTargets } from './targets.ts';

/** The parts of a plan that these faults depend on, or change. */
interface Drawn {
  seed: number;
  replicas: Record<string, number>;
  faults: Fault[];
}

/** The faults that a seed has once at most, each with the share of the seeds that have it. The long ones are rare. */
const OCCASIONAL: [kind: string, share: number, draw: (random: Random, targets: FaultTargets) => Fault[]][] = [
  ['topic-lag', 0.3, drawTopicLag],
  ['freeze', 0.2, drawFreeze],
  ['database-clock-jump', 0.12, drawDatabaseClockJump],
  ['hung-call', 0.1, drawHungCall],
  ['dead-keys', 0.08, drawDeadKeys],
  ['odd-retry-after', 0.08, drawOddRetryAfter],
];

/** Adds the occasional faults of its seed to a plan. A service that freezes gets a second replica, which takes over. */
export function withOccasionalFaults<Plan extends Drawn>(plan: Plan, targets: FaultTargets): Plan {
  const added = OCCASIONAL.flatMap(([kind, share, draw]) => {
    const random = seededRandom(`${plan.seed}:${kind}`);
    return chance(random, share) ? draw(random, targets) : [];
  });
  const frozen = added.flatMap((fault) => (fault.kind === 'freeze' ? fault.replica.service : []));
  return {
    ...plan,
    replicas: { ...plan.replicas, ...Object.fromEntries(frozen.map((service) => [service, 2])) },
    faults: [...plan.faults, ...added].sort((a, b) => a.at - b.at),
  };
}
