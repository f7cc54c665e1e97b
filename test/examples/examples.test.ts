import path from 'node:path';
import { expect, test } from '@jest/globals';
import { createProgress } from '@tradewind/client/progress.ts';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { platformScenario, restoresScenario } from '@tradewind/simulation/run-simulation.ts';
import { toSimulated } from '@tradewind/simulation/simulated-system.ts';
import { withWorkload } from '@tradewind/simulation/system/load.ts';
import { listOutages } from '@tradewind/simulation/system/outages.ts';
import { runCommand } from '@tradewind/simulator/run-command.ts';
import { loadScenario } from '@tradewind/simulator/threads/load-scenario.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');

const play = (folder: string, scenario: 'platform' | 'restores', seeds: { from: number; count: number }) =>
  runCommand({
    file: path.join(ROOT, folder, 'system.ts'),
    scenarios: [scenario],
    seeds,
    threads: 1,
    progress: createProgress({ write: () => undefined }),
    replayCommand: (seed) => `replay ${seed}`,
  });

test.each([
  ['examples/tickets', 'platform', 1, 'never happened, so not tested: '],
  // In the second seed, a restore loses the cancellation of a child that had waited for its parent.
  ['test/systems/depot', 'restores', 390, 'paying:otherwise'],
] as const)(
  '%s has no breach in some seeds of %s, and its report names the ways that sagas took',
  async (folder, scenario, from, says) => {
    const { report, lines } = await play(folder, scenario, { from, count: 5 });
    expect(lines.at(-1)).toBe('5 seeds, no breach');
    expect(lines.join('\n')).toContain(says);
    const told = lines.flatMap((line) => /^the saga (\S+) outlasts /.exec(line)?.[1] ?? []);
    expect(told).toEqual(report.outages.map(({ service, saga }) => `${service}.${saga}`));
    expect(told).not.toEqual([]);
    expect(Object.keys(report.seen)).toContainEqual(expect.stringMatching(/\.charge:tolerated$/));
  },
  120_000,
);

test('the food delivery has no breach in some seeds, in which orders are delivered and refunded', async () => {
  const { report, lines } = await play('examples/delivery', 'platform', { from: 1, count: 3 });
  expect(lines.at(-1)).toBe('3 seeds, no breach');
  expect(Object.keys(report.seen)).toEqual(expect.arrayContaining(['orders.Delivered', 'billing.Refunded']));
}, 120_000);

test('a restore loses no event right after a refill has emptied its partition', async () => {
  const ferry = await withWorkload(await loadSystem(path.join(ROOT, 'test/systems/ferry/system.ts')));
  const scenario = restoresScenario(ferry);
  const { breaches, faults, counts } = await scenario.run(scenario.createPlan(72));
  expect({ breaches, faults }).toMatchObject({ breaches: [], faults: { 'log-lost': 1, 'database-restored': 1 } });
  expect(counts['events lost']).toBe(0);
});

test('a view that has missed a write while the log was lost is whole after the recovery', async () => {
  const ferry = await withWorkload(await loadSystem(path.join(ROOT, 'test/systems/ferry/system.ts')));
  const scenario = restoresScenario(ferry);
  expect(await scenario.run(scenario.createPlan(52))).toMatchObject({ breaches: [], faults: { 'log-lost': 1 } });
});

test.each([
  ["a worker's call that outlasts a restore stores no second answer", 'parcels/shipping', 57],
  ['a recovery reports a charge that is lost with its saga, and refunded', 'parcels/shipping', 102],
  ['a service without work notices that a recovery holds it', 'hotel', 50],
  ['a recovery starts no saga for an unpublished event, which the next restore loses', 'parcels/billing', 195],
])(
  '%s',
  async (_, example, seed) => {
    const { scenario } = await loadScenario('restores', path.join(ROOT, 'examples', example, 'system.ts'));
    expect(await scenario.run(scenario.createPlan(seed))).toMatchObject({
      breaches: [],
      faults: { 'database-restored': 1 },
    });
  },
  120_000,
);

test('pods tell relays and waiting guests without a poll, and such a seed can be replayed', async () => {
  const rush = platformScenario(await withWorkload(await loadSystem(path.join(ROOT, 'test/systems/rush/system.ts'))));
  const { hash } = await rush.run(rush.createPlan(1));
  expect(await rush.run(rush.createPlan(1))).toMatchObject({ breaches: [], hash });
}, 120_000);

test('steps that a simulated operator skips or answers have their effects once, in some seeds', async () => {
  const { lines } = await runCommand({
    file: path.join(ROOT, 'test/systems/rental/system.ts'),
    scenarios: ['platform'],
    seeds: { from: 1, count: 3 },
    threads: 1,
    progress: createProgress({ write: () => undefined }),
    replayCommand: (seed) => `replay ${seed}`,
  });
  expect(lines.at(-1)).toBe('3 seeds, no breach');
  expect(lines.join('\n')).toMatch(/\/answer +200[^]*\/skip +200/);
}, 120_000);

test.each(['system.ts', 'across-tenants.ts'])(
  'values of %s stay unique in some seeds, also through restores',
  async (file) => {
    const { lines } = await runCommand({
      file: path.join(ROOT, 'test/systems/forum', file),
      scenarios: ['platform', 'restores'],
      seeds: { from: 1, count: 4 },
      threads: 1,
      progress: createProgress({ write: () => undefined }),
      replayCommand: (seed) => `replay ${seed}`,
    });
    expect(lines.at(-1)).toMatch(/no breach$/);
    expect(lines.join('\n')).toMatch(/\/pages +200 × \d+, 409/);
  },
  120_000,
);

test.each([
  ['examples/hotel', ['booking']],
  ['examples/express-app', ['booking']],
  ['examples/tickets', ['order', 'payout', 'reminder', 'renewal']],
  ['platform/deploy/new-project/template', ['transfer']],
])('each saga of %s outlasts an outage of more than a minute', async (folder, sagas) => {
  const outages = listOutages(toSimulated(await loadSystem(path.join(ROOT, folder, 'system.ts')), undefined));
  const patient = outages.filter(({ outlastsMs }) => (outlastsMs ?? Infinity) > 60_000);
  expect([patient.map(({ saga }) => saga).sort(), outages.length]).toEqual([sagas, sagas.length]);
});

test.each(['platform', 'restores'] as const)(
  'tenants with the same ids stay apart in some seeds of %s',
  async (scenario) => {
    const { lines } = await runCommand({
      file: path.join(ROOT, 'test/systems/clinic/system.ts'),
      scenarios: [scenario],
      seeds: { from: 1, count: 3 },
      threads: 1,
      progress: createProgress({ write: () => undefined }),
      replayCommand: (seed) => `replay ${seed}`,
    });
    expect(lines.at(-1)).toBe('3 seeds, no breach');
  },
  120_000,
);
