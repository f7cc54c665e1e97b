import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { createProgress } from '@tradewind/client/progress.ts';
import { readWholeNumber } from '@tradewind/run/os/read-whole-number.ts';
import { toJson, type KeptResults } from '../test/planted-bugs/search/results.ts';
import { allFound, runMutants } from '../test/planted-bugs/search/run-mutants.ts';
import { runCommand } from '@tradewind/simulator/run-command.ts';
import { shopFile as file } from '../services/shop/file.ts';
import { mutants } from '../test/planted-bugs/list.ts';
import { scenarioNames, scenarios as choices } from '../test/planted-bugs/search/scenarios.ts';

/**
 * The script of `make simulate`. It exits with 0 for no breach, 1 for a breach or a planted bug that no seed found, and
 * 2 if it could not run.
 */
const { SEED, MUTANTS, ORDER, TRACE, ONLY, KEEP, SCENARIO } = process.env;
const say = (line: string) => void process.stdout.write(`${line}\n`);
/** The reader (`head`) has closed the pipe before the result. */
process.stdout.on('error', () => process.exit(2));

try {
  const number = (name: string, fallback: number, low: number) =>
    readWholeNumber(process.env, name, { fallback, low, high: 2 ** 31 });
  const threads = number('THREADS', availableParallelism(), 1);
  const scenarios = scenarioNames.filter((name) => (SCENARIO ? name === SCENARIO : MUTANTS || name !== 'restores'));
  if (scenarios.length === 0)
    throw new Error(`SCENARIO must be ${scenarioNames.join(' or ')}, not ${JSON.stringify(SCENARIO)}`);
  if (MUTANTS && MUTANTS !== '1') throw new Error(`MUTANTS must be 1, not ${JSON.stringify(MUTANTS)}`);
  if (!SEED && (ORDER || TRACE)) throw new Error('ORDER and TRACE go with SEED=n');
  if (SEED && (process.env.SEEDS || MUTANTS)) throw new Error('SEED=n plays one seed: leave SEEDS and MUTANTS out');
  if (KEEP && !MUTANTS) throw new Error('KEEP=1 goes with MUTANTS=1');
  process.exitCode = (await run()) ? 0 : 1;

  async function testMutants(seeds: number): Promise<boolean> {
    const report = await runMutants({
      file,
      among: mutants,
      seeds,
      threads,
      scenarios,
      say,
      ...(ONLY && { only: ONLY }),
    });
    if (KEEP) {
      const kept = new URL('../test/planted-bugs/results.json', import.meta.url);
      writeFileSync(kept, toJson(mutants, report.mutants, JSON.parse(readFileSync(kept, 'utf8')) as KeptResults));
    }
    return allFound(report);
  }

  async function run(): Promise<boolean> {
    if (MUTANTS) return testMutants(number('SEEDS', 800, 1));
    const { report, lines } = await runCommand({
      file,
      scenarios: scenarios.map((name) => choices[name]),
      threads,
      seeds: SEED
        ? { seed: number('SEED', 1, 0), about: ORDER || undefined, trace: TRACE || undefined }
        : { from: number('FROM', 1, 0), count: number('SEEDS', 500, 1) },
      statistics: true,
      progress: createProgress(process.stderr),
      replayCommand: (seed) => `make simulate SEED=${seed}${SCENARIO === 'restores' ? ' SCENARIO=restores' : ''}`,
    });
    lines.forEach(say);
    return report.holds;
  }
} catch (error) {
  process.stderr.write(`simulate: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 2;
}
