import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { Manifest } from '@tradewind/declaration/manifest.ts';
import { shop } from '../simulated-system.ts';
import { oneOf } from './draw.ts';
import { drawFaults, drawPoisonRecords, drawRebuilds, type Fault } from './faults.ts';
import { faultTargetsOf } from './targets.ts';
import { drawCatalogue, drawSteps, type Catalogue, type WorkloadStep } from './workload.ts';

/** What a seed decides in advance. Latencies and ids are drawn during the run, from other streams of the same seed. */
export interface Plan {
  seed: number;
  /** By service, in start order. */
  replicas: Record<string, number>;
  /** How long a saga waits for an answer before it sends the command again. */
  stepTimeoutMs: number;
  catalogue: Catalogue;
  /** By instant. */
  steps: WorkloadStep[];
  /** By instant. */
  faults: Fault[];
}

/** A service has two replicas in one seed of three; orders in one of two, since most races are there. */
const REPLICATED_PROBABILITY = 0.3;
const ORDERS_REPLICATED_PROBABILITY = 0.5;
/** The service's default, or so short that answers come late and outages outlast all attempts. */
const STEP_TIMEOUTS_MS = [10_000, 10_000, 1_500, 300];

export function createPlan(seed: number, manifest: Manifest = shop.manifest): Plan {
  const targets = faultTargetsOf(manifest);
  const random = seededRandom(`${seed}:plan`);
  const replicas = Object.fromEntries(
    targets.services.map((name) => [
      name,
      random.next() < (name === 'orders' ? ORDERS_REPLICATED_PROBABILITY : REPLICATED_PROBABILITY) ? 2 : 1,
    ]),
  );
  const catalogue = drawCatalogue(seededRandom(`${seed}:catalogue`));
  const steps = drawSteps(seededRandom(`${seed}:steps`), catalogue);
  const orders = steps.flatMap((step) => (step.type === 'place' ? { orderId: step.order.orderId, at: step.at } : []));
  const faults = [
    ...drawFaults(seededRandom(`${seed}:faults`), replicas, targets),
    ...drawPoisonRecords(seededRandom(`${seed}:poison-records`), orders),
    ...drawRebuilds(seededRandom(`${seed}:rebuilds`), replicas),
  ];
  return {
    seed,
    replicas,
    catalogue,
    stepTimeoutMs: oneOf(seededRandom(`${seed}:settings`), STEP_TIMEOUTS_MS),
    steps,
    faults: faults.sort((a, b) => a.at - b.at),
  };
}
