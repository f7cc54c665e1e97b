import type { Random } from '@tradewind/chassis/random.ts';
import { uniform } from '@tradewind/shop/demo/nurand.ts';
import { faultModes, type FaultMode } from './faults.ts';

/** A planned fault. */
export interface PlannedFault {
  victims: string[];
  how: FaultMode;
  /** How long the fault lasts, if it stops its target. */
  ms: number;
  /** Time until the next fault; undefined waits for the steady state. */
  pauseMs: number | undefined;
}

const LONGEST_STOP_MS = 12_000;
const LONGEST_PAUSE_MS = 8_000;
/** One in `PAIR_EVERY` faults has two targets. After every `REST_EVERY` faults, the plan waits for the steady state. */
const PAIR_EVERY = 4;
const REST_EVERY = 5;

/** Draws random faults; the same `random` gives the same ones. @param names of possible targets */
export function planFaults(random: Random, names: string[], count: number): PlannedFault[] {
  const one = <Item>(of: readonly Item[]): Item => of[uniform(random, 0, of.length - 1)] as Item;
  return Array.from({ length: count }, (_, at) => {
    const first = one(names);
    const second = uniform(random, 1, PAIR_EVERY) === 1 ? one(names.filter((name) => name !== first)) : undefined;
    return {
      victims: second === undefined ? [first] : [first, second],
      how: one(faultModes),
      ms: uniform(random, 1_000, LONGEST_STOP_MS),
      pauseMs: (at + 1) % REST_EVERY === 0 ? undefined : uniform(random, 0, LONGEST_PAUSE_MS),
    };
  });
}
