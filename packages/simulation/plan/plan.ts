import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import {
  drawAbsence,
  drawCancellations,
  drawDeadlineFaults,
  drawFaults,
  drawPoisonRecords,
  drawPortFaults,
  drawQuestionFaults,
  drawRebuilds,
  drawSlowServer,
} from './draw-faults.ts';
import { drawDisasters, drawRaise } from './draw-disasters.ts';
import { between, drawInstant, oneOf } from './draw.ts';
import type { Fault, ReplicaId } from './faults.ts';
import { withOccasionalFaults } from './occasional-faults.ts';
import type { FaultTargets } from './targets.ts';

/** A user's action, at a time in ms after the set-up. It is plain data, so that a plan can be shrunk. */
export interface Step {
  at: number;
}

export interface Planner<S extends Step = Step> {
  /** Generates the steps for a seed. Any `poisonRecords` that it returns replace the randomly drawn ones. */
  plan(seed: number): { steps: S[]; poisonRecords?: Fault[] };
  /** The longest time for which a service, port or server stays away, in place of the default. */
  readonly awayMs?: number | undefined;
}

export type Version = 'old' | 'new';

/** A rolling upgrade. All replicas begin with the old version. */
export interface ReleasePlan {
  /** The replicas in the order of their upgrade. Each follows `afterMs` after the one before is up. */
  upgrades: { replica: ReplicaId; afterMs: number }[];
  /** If set, the release is rolled back in the reverse order, `afterMs` after this many upgrades. */
  rollback?: { upgrades: number; afterMs: number } | undefined;
}

/**
 * The replicas, steps and faults that a seed determines before a run. Latencies and ids are drawn during the run, from
 * other streams of the same seed.
 */
export interface Plan {
  seed: number;
  /** The number of replicas of each service, in start order. */
  replicas: Record<string, number>;
  /** Set if the services run as under `tradewind serve`: the replicas with one index are one process on one database. */
  oneDatabase?: true;
  /** How long a saga waits for an answer before it sends the command again. */
  stepTimeoutMs: number;
  /** The share of the hints between processes that get lost after the set-up. */
  hintLoss?: number;
  /** The users' steps, sorted by time. */
  steps: Step[];
  /** The faults, sorted by time. */
  faults: Fault[];
  /** When the ledger checks the invariants that always hold, in ms after the set-up. */
  checksAt?: number;
  /** Set in the scenario `restores`. Only then do services compare their stores with the log, which takes port calls. */
  restorable?: true;
  /** The time between those comparisons. Without a short one, a run would end before the first bookmark. */
  checkEveryMs?: number;
  /** Set if the run upgrades the system from an old version. */
  release?: ReleasePlan;
  /** The names of requests that shrinking has left out. */
  omitted?: string[];
  /** Set by shrinking, to run the same steps with other latencies. */
  timing?: number;
}

/**
 * The probability that a service has two replicas. For a service with sagas it is one half, since most races are there.
 */
const REPLICATED_PROBABILITY = 0.3;
const SAGAS_REPLICATED_PROBABILITY = 0.5;
/** Each seed that is a multiple of this plays two processes on one database. The others play a process for each service. */
const ONE_DATABASE_EVERY = 3;
/** Every sixth seed of the scenario `restores` raises the partitions. None of them plays one database, which cannot. */
const raisesPartitions = (seed: number) => seed % (2 * ONE_DATABASE_EVERY) === 4;
/** The step timeouts to draw from: the default, or so short that answers come late and outages outlast all attempts. */
const STEP_TIMEOUTS_MS = [10_000, 10_000, 1_500, 300];
/** A lost hint must only cost time, so some seeds lose many. */
const HINT_LOSSES = [0.03, 0.03, 0.03, 0.4];

export function createPlan(seed: number, system: { targets: FaultTargets; driver: Planner }): Plan {
  return withOccasionalFaults(createUsualPlan(seed, system), system.targets);
}

/** Creates the plan of a seed without its occasional faults. */
export function createUsualPlan(seed: number, { targets, driver }: { targets: FaultTargets; driver: Planner }): Plan {
  const random = seededRandom(`${seed}:plan`);
  const oneDatabase = seed % ONE_DATABASE_EVERY === 0;
  const replicas = Object.fromEntries(
    targets.services.map(({ name, hasSagas }) => [
      name,
      random.next() < (hasSagas ? SAGAS_REPLICATED_PROBABILITY : REPLICATED_PROBABILITY) || oneDatabase ? 2 : 1,
    ]),
  );
  const { steps, poisonRecords } = driver.plan(seed);
  const absence = drawAbsence(seededRandom(`${seed}:absence`), targets, driver.awayMs);
  const faults = [
    ...drawFaults(seededRandom(`${seed}:faults`), replicas, targets),
    ...(poisonRecords ?? drawPoisonRecords(seededRandom(`${seed}:poison-records`), targets)),
    ...drawPortFaults(seededRandom(`${seed}:ports`), replicas, targets),
    ...drawQuestionFaults(seededRandom(`${seed}:questions`), replicas, targets),
    ...drawRebuilds(seededRandom(`${seed}:rebuilds`), replicas, targets),
    ...drawDeadlineFaults(seededRandom(`${seed}:deadlines`), replicas, targets),
    ...(absence.length > 0 ? absence : drawSlowServer(seededRandom(`${seed}:slow-server`))),
    ...drawCancellations(seededRandom(`${seed}:cancellations`)),
  ];
  return {
    seed,
    replicas,
    ...(oneDatabase && { oneDatabase }),
    stepTimeoutMs: oneOf(seededRandom(`${seed}:settings`), STEP_TIMEOUTS_MS),
    hintLoss: oneOf(seededRandom(`${seed}:hints`), HINT_LOSSES),
    steps,
    faults: faults.sort((a, b) => a.at - b.at),
    checksAt: drawInstant(random) + between(random, 0, 300),
  };
}

/** Creates the plan of a seed in the scenario `restores`: a disaster, and a third of the faults that the seed usually has. */
export function createRestorePlan(seed: number, system: { targets: FaultTargets; driver: Planner }): Plan {
  const plan = createUsualPlan(seed, system);
  const random = seededRandom(`${seed}:disasters`);
  const faults = [
    ...drawDisasters(random, system.targets),
    ...plan.faults.filter(({ kind }) => kind !== 'slow-server' && random.next() < 1 / 3 && kind !== 'away'),
    ...(raisesPartitions(seed) ? drawRaise(seededRandom(`${seed}:raise`), system.targets) : []),
  ];
  return {
    ...plan,
    restorable: true,
    ...(seed % 3 > 0 && { checkEveryMs: 400 }),
    faults: faults.sort((a, b) => a.at - b.at),
  };
}
