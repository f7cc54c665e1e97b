import { readWholeNumber } from '@tradewind/run/os/read-whole-number.ts';
import { faultModes, type FaultMode } from './faults.ts';

const SYSTEMS = ['shop', 'hotel'] as const;

/** Settings of a run, from environment variables. */
export interface E2eConfig {
  system: (typeof SYSTEMS)[number];
  /** The load, in orders a second. */
  load: number;
  /** The reads a second that are sent to a cluster beside the orders, each only once. */
  reads: number;
  /** Whether to run the short form, with only one test of each kind in a file. */
  short: boolean;
  /** Whether to save the rows in e2e/results, and write docs/evidence/e2e.md. */
  keep: boolean;
  /** Runs only the faults of this mode, as in `ONLY=kafka-killed`. */
  only: FaultMode | undefined;
  /** Number and seed of random faults. */
  faults: number;
  seed: number;
}

/** Reads SYSTEM, LOAD, READS, E2E_SHORT, E2E_KEEP, ONLY, FAULTS and SEED. @throws Error with one line for the user */
export function e2eConfig(env: NodeJS.ProcessEnv): E2eConfig {
  const system = SYSTEMS.find((each) => each === (env.SYSTEM || 'shop'));
  if (!system) throw new Error(`SYSTEM must be ${SYSTEMS.join(' or ')}, not ${JSON.stringify(env.SYSTEM)}`);
  return {
    system,
    load: readWholeNumber(env, 'LOAD', { fallback: 25, low: 1, high: 10_000 }),
    reads: readWholeNumber(env, 'READS', { fallback: 20, low: 1, high: 10_000 }),
    short: env.E2E_SHORT === '1',
    keep: env.E2E_KEEP === '1',
    only: faultModes.find((how) => env.ONLY?.endsWith(`-${how}`)),
    faults: readWholeNumber(env, 'FAULTS', { fallback: 30, low: 1, high: 100_000 }),
    seed: readWholeNumber(env, 'SEED', { fallback: Date.now() % 1_000_000, low: 0, high: 2 ** 31 }),
  };
}

/** Returns the name under which the results of a file are saved. */
export function resultName({ system }: E2eConfig, file: string): string {
  return system === 'shop' ? file : `${system}-${file}`;
}
