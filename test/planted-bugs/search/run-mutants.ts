import path from 'node:path';
import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import { SEED_TIMEOUT_MS, SeedThread } from '@tradewind/simulator/threads/seed-thread.ts';
import type { Mutant } from './mutant.ts';
import { planting } from './patch-sources.ts';
import { describeInvariants, type MutantResult } from './results.ts';
import { scenarioNames, scenarios as choices, type ScenarioName } from './scenarios.ts';

const ROOT = path.join(import.meta.dirname, '../../..');

export interface MutationReport {
  /** The result of each planted bug, in the order in which their searches ended. */
  mutants: MutantResult[];
  /** The result of the unpatched source, played with the same seeds. */
  unpatched: MutantResult & { seeds: number };
}

export interface MutationOptions {
  /** Seeds 1 to this many are played for each mutant, until one finds it. */
  seeds: number;
  /** Plays only the mutants whose name contains this text. */
  only?: string;
  /** Plays only the mutants that are assigned to these scenarios. */
  scenarios?: readonly ScenarioName[];
  /** The file that declares the system. */
  file: string;
  among: readonly Mutant[];
  say(line: string): void;
  threads?: number;
  timeoutMs?: number;
}

/** Plays each mutant until a seed finds it, and the unpatched source with as many seeds as the longest search took. */
export async function runMutants({
  seeds,
  only = '',
  scenarios = scenarioNames,
  file,
  among,
  say,
  threads = 2,
  timeoutMs = SEED_TIMEOUT_MS,
}: MutationOptions): Promise<MutationReport> {
  const wanted = among.filter((mutant) => mutant.name.includes(only) && scenarios.includes(scenarioOf(mutant)));
  if (wanted.length === 0) throw new Error(`no planted bug has ${JSON.stringify(only)} in its name`);
  const width = Math.max(10, ...wanted.map(({ name }) => name.length));
  const found: MutantResult[] = [];
  await forEachConcurrently(wanted, threads, async (mutant) => {
    const result = await testMutant(mutant, { file, first: 1, last: seeds, timeoutMs });
    say(`${mutant.name.padEnd(width)}  ${describeResult(result, seeds)}`);
    found.push(result);
  });
  const most = Math.max(1, ...found.map((result) => result.found?.seeds ?? 1));
  const control: MutantResult[] = [];
  await forEachConcurrently(
    [...Map.groupBy(wanted, (mutant) => `${mutant.system} ${scenarioOf(mutant)}`).values()].flatMap((alike) => {
      const tested = alike.map(({ name }) => name);
      const { system, scenario, release } = alike[0] ?? {};
      const longest = Math.max(
        0,
        ...found.map(({ name, found: by }) => (tested.includes(name) ? (by?.seeds ?? 1) : 0)),
      );
      return shareSeeds(longest, threads).map((share) => ({ ...share, system, scenario, release }));
    }),
    threads,
    async ({ system, scenario, release, ...share }) =>
      void control.push(await testMutant({ ...unpatched, system, scenario, release }, { file, ...share, timeoutMs })),
  );
  const broken = control.find((result) => result.found ?? result.error);
  say(`${'unpatched'.padEnd(width)}  ${broken ? describeResult(broken, most) : `passes ${describeSeeds(most)}`}`);
  say(`${found.filter((result) => result.found).length} of ${found.length} planted bugs found`);
  return {
    mutants: found,
    unpatched: { ...(broken ?? { name: unpatched.name, description: unpatched.description }), seeds: most },
  };
}

const unpatched = { name: 'unpatched', description: 'the source as it is', patches: [] };

function shareSeeds(count: number, threads: number): { first: number; last: number }[] {
  return Array.from({ length: threads }, (_, n) => ({
    first: 1 + Math.floor((count * n) / threads),
    last: Math.floor((count * (n + 1)) / threads),
  })).filter(({ first, last }) => first <= last);
}

function scenarioOf({ scenario = 'platform' }: Mutant): ScenarioName {
  return scenario;
}

/** Whether every mutant was found, and the unpatched source passes. */
export function allFound({ mutants: result, unpatched }: MutationReport): boolean {
  return result.length > 0 && result.every(({ found }) => found) && !unpatched.found && unpatched.error === undefined;
}

function describeResult({ found, error }: MutantResult, seeds: number): string {
  if (error !== undefined) return `fails: ${error}`;
  return found
    ? `found after ${describeSeeds(found.seeds).padStart(9)} by ${describeInvariants(found.invariants)}`
    : `not found in ${describeSeeds(seeds)}`;
}

function describeSeeds(count: number): string {
  return count === 1 ? '1 seed' : `${count} seeds`;
}

/** Searches for one mutant in a new thread, since a thread loads each module only once, patched or not. */
async function testMutant(
  mutant: Mutant,
  { file, first, last, timeoutMs }: { file: string; first: number; last: number; timeoutMs: number },
): Promise<MutantResult> {
  const { name, description, patches } = mutant;
  const played = mutant.system === undefined ? file : path.join(ROOT, mutant.system);
  const release = mutant.release && {
    ...mutant.release,
    old: { file: path.join(ROOT, mutant.release.old), root: ROOT, newRoot: ROOT },
    order: [],
  };
  const thread = new SeedThread(
    { file: played, preload: planting(patches), release, scenarios: [choices[scenarioOf(mutant)]] },
    timeoutMs,
  );
  try {
    for (let seed = first; seed <= last; seed += 1) {
      const breaches = (await thread.play(seed)).flatMap(({ outcome }) => outcome.breaches);
      const own = breaches.find(({ invariant }) => invariant === 'the-simulation-itself');
      if (own) return { name, description, error: `${own.subject}: ${own.detail}` };
      const invariants = [...new Set(breaches.map(({ invariant }) => invariant))];
      if (invariants.length > 0) return { name, description, found: { seeds: seed - first + 1, seed, invariants } };
    }
    return { name, description };
  } catch (error) {
    return { name, description, error: error instanceof Error ? error.message : String(error) };
  } finally {
    await thread.end();
  }
}
