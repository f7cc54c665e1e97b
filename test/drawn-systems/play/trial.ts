import type { Plan } from '@tradewind/simulation/plan/plan.ts';
import type { Design } from '../design/design.ts';
import type { Visit } from '../design/visits.ts';
import { Dice } from '../draw/dice.ts';
import { drawDesign } from '../draw/draw-design.ts';
import { drawVisits } from '../draw/draw-visits.ts';
import type { Finding } from '../oracles/observed.ts';

/** All that decides a run, as data. */
export interface Trial {
  seed: number;
  design: Design;
  visits: Visit[];
  /** Nothing fails but the provider. */
  isCalm?: true;
  /** The replicas and faults of a simulation. Without it, they follow from the seed. */
  plan?: Omit<Plan, 'steps'>;
}

export interface Outcome {
  findings: Finding[];
  /** What became of the system: whether it was refused, and what its sagas and workers have done. */
  counts: Record<string, number>;
  /** The declarations and options of its source. */
  used: string[];
  plan?: Trial['plan'];
}

const CALM_SHARE = 0.25;

export function drawTrial(seed: number): Trial {
  const dice = new Dice(`system ${seed}`);
  const design = drawDesign(dice);
  const trial = { seed, design, visits: drawVisits(dice, design), isCalm: dice.chance(CALM_SHARE) || undefined };
  return JSON.parse(JSON.stringify(trial)) as Trial;
}
