import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { drawFaults, drawPoisonRecords, drawPortFaults, drawRebuilds } from './draw-faults.ts';
import { oneOf } from './draw.ts';
import type { Fault } from './faults.ts';
import type { FaultTargets } from './targets.ts';

/** Something that a user does, at an instant in ms after the set-up. It is data, so that a plan can shrink. */
export interface Step {
  at: number;
}

export interface Planner<S extends Step = Step> {
  /** What the seed decides. `poisonRecords` that are aimed at its steps replace those that would be drawn. */
  plan(seed: number): { steps: S[]; poisonRecords?: Fault[] };
}

/** What a seed decides in advance. Latencies and ids are drawn during the run, from other streams of the same seed. */
export interface Plan {
  seed: number;
  /** By service, in start order. */
  replicas: Record<string, number>;
  /** How long a saga waits for an answer before it sends the command again. */
  stepTimeoutMs: number;
  /** By instant. */
  steps: Step[];
  /** By instant. */
  faults: Fault[];
  /** Only in a plan that was shrunk: the names of requests that are left out. */
  omitted?: string[];
  /** Only in a plan that was shrunk: it gives the same steps other latencies. */
  timing?: number;
}

/** A service has two replicas in one seed of three; one with sagas in one of two, since most races are there. */
const REPLICATED_PROBABILITY = 0.3;
const SAGAS_REPLICATED_PROBABILITY = 0.5;
/** The service's default, or so short that answers come late and outages outlast all attempts. */
const STEP_TIMEOUTS_MS = [10_000, 10_000, 1_500, 300];

export function createPlan(seed: number, { targets, driver }: { targets: FaultTargets; driver: Planner }): Plan {
  const random = seededRandom(`${seed}:plan`);
  const replicas = Object.fromEntries(
    targets.services.map(({ name, hasSagas }) => [
      name,
      random.next() < (hasSagas ? SAGAS_REPLICATED_PROBABILITY : REPLICATED_PROBABILITY) ? 2 : 1,
    ]),
  );
  const { steps, poisonRecords } = driver.plan(seed);
  const faults = [
    ...drawFaults(seededRandom(`${seed}:faults`), replicas, targets),
    ...(poisonRecords ?? drawPoisonRecords(seededRandom(`${seed}:poison-records`), targets)),
    ...drawPortFaults(seededRandom(`${seed}:ports`), replicas, targets),
    ...drawRebuilds(seededRandom(`${seed}:rebuilds`), replicas, targets),
  ];
  return {
    seed,
    replicas,
    stepTimeoutMs: oneOf(seededRandom(`${seed}:settings`), STEP_TIMEOUTS_MS),
    steps,
    faults: faults.sort((a, b) => a.at - b.at),
  };
}
