import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { platformScenario, restoresScenario } from '@tradewind/simulation/run-simulation.ts';
import { LIVENESS_TIMEOUT_MS } from '@tradewind/simulation/runtime/drain.ts';
import type { SeedOutcome } from '@tradewind/simulation/scenario.ts';
import { toSimulated } from '@tradewind/simulation/simulated-system.ts';
import { compileCache } from '../../../test/harness/compile-cache.ts';
import { shop } from '../loaded.ts';
import driver from './driver.ts';

const simulated = toSimulated(shop, driver);
const { createPlan, run: runSimulation } = platformScenario(simulated);

const FIXED = [1, 2, 3, 4, 5, 6, 7, 8];
/** `make soak` asks for seeds of the day. Without them, the same code always gets the same result. */
const OF_THE_DAY = Number(process.env.DAILY_SEEDS ?? 0);
/** The first seed, which changes each day. A failure names the seed that replays it. */
const today = Math.floor(Date.now() / 86_400_000) * 1_000;
const daily = Array.from({ length: OF_THE_DAY }, (_, n) => today + n);

const faultsOf = ({ faults }: Pick<SeedOutcome, 'faults'>) =>
  Object.values(faults).reduce((sum, times) => sum + times, 0);

test.each([...FIXED, ...daily])('seed %i breaks nothing', async (seed) => {
  const result = await runSimulation(createPlan(seed));
  expect({ seed, breaches: result.breaches }).toEqual({ seed, breaches: [] });
  expect(result.counts['orders accepted']).toBeGreaterThanOrEqual(20);
  expect(result.counts['port calls']).toBeGreaterThanOrEqual(1_000);
  // A seed's mix may have only faults that find nothing to hit.
  if (FIXED.includes(seed)) expect(faultsOf(result)).toBeGreaterThanOrEqual(3);
  expect(result.drainedMs).toBeLessThan(LIVENESS_TIMEOUT_MS);
});

test.each([
  [7, { 'database-restored': 1 }],
  [22, { 'partitions-raised': 1 }],
  [36, { 'database-restored': 1, 'log-lost': 1 }],
])('seed %i breaks nothing when data goes back and an operator recovers it', async (seed, faults) => {
  const result = await runSimulation(restoresScenario(simulated).createPlan(seed));
  expect(result).toMatchObject({ breaches: [], faults });
  expect(result.counts['events recovered']).toBeGreaterThan(0);
});

test('a sum is excused together with the orders whose lost payments a recovery has reported', async () => {
  const { breaches } = await runSimulation(restoresScenario(simulated).createPlan(58));
  expect(breaches).toEqual([]);
});

test.each([
  ['a sum is excused if a lost order keeps its payment, and is reported', 72, 'log-lost'],
  ["a call may fail early if its caller's clock jumps ahead meanwhile", 97, 'clock-jump'],
  ['a restored read model catches up without a restart, and without a further event', 163, 'database-restored'],
])('%s', async (_, seed, kind) => {
  const plan = restoresScenario(simulated).createPlan(seed);
  expect(plan.faults).toContainEqual(expect.objectContaining({ kind }));
  expect((await runSimulation(plan)).breaches).toEqual([]);
});

test('notifications that a restore has just lost are made again', async () => {
  const plan = restoresScenario(simulated).createPlan(98);
  expect(plan.faults).toContainEqual(expect.objectContaining({ services: ['notifications'] }));
  expect((await runSimulation(plan)).breaches).toEqual([]);
});

test('a plan has ten faults at least', () => {
  for (const seed of daily) expect(createPlan(seed).faults.length).toBeGreaterThanOrEqual(10);
});

test('a seed goes the same way alone, after others, and traced or not', async () => {
  const alone = await runSimulation(createPlan(11), { traced: true });
  await runSimulation(createPlan(12));
  const later = await runSimulation(createPlan(11), { traced: true });
  expect(later.lines).toEqual(alone.lines);
  expect(later.hash).toBe(alone.hash);
  expect((await runSimulation(createPlan(11))).hash).toBe(alone.hash);
  expect((await runSimulation(createPlan(12))).hash).not.toBe(alone.hash);
});

test('a redelivery waits for something in hand, which comes again', async () => {
  const redelivery = { at: 500, kind: 'redelivery' as const, replica: { service: 'payments' as const, index: 0 } };
  const {
    faults,
    breaches,
    lines = [],
  } = await runSimulation({ ...createPlan(1), faults: [redelivery] }, { traced: true });
  expect({ faults, breaches }).toEqual({ faults: { redelivery: 1 }, breaches: [] });
  expect(lines.some((line) => /payments-0.*, redelivered/.test(line))).toBe(true);
});

const simulate = (env: Record<string, string>) =>
  promisify(execFile)(process.execPath, [path.join(import.meta.dirname, '../../../scripts/simulate.ts')], {
    env: { ...compileCache, PATH: process.env['PATH'], ...env },
  });

test('the command plays seeds on threads, and one to its whole trace', async () => {
  const many = await simulate({ SEEDS: '2', THREADS: '2' });
  expect(many.stdout).toMatch(/^2 seeds, no breach$/m);
  const one = await simulate({ SEED: '2', ORDER: 'o03', SCENARIO: 'platform' });
  expect(one.stdout).toMatch(/client +asks POST \/orders key place-o03/);
  expect(one.stdout).toMatch(/^no breach$/m);
}, 120_000);

test.each([
  ['SEEDS', 'many'],
  ['SEEDS', '0'],
  ['SEED', '-1'],
  ['THREADS', '1.5'],
  ['MUTANTS', 'yes'],
])('%s=%s is one line, exit 2', async (name, value) => {
  const failed = await simulate({ [name]: value }).then(
    () => undefined,
    (error: { code: number; stdout: string; stderr: string }) => error,
  );
  expect(failed).toMatchObject({ code: 2, stdout: '' });
  expect(failed?.stderr).toMatch(new RegExp(`^simulate: ${name} must be .*\\n$`));
});
