import path from 'node:path';
import { expect, test } from '@jest/globals';
import { createProgress } from '@tradewind/client/progress.ts';
import { runCommand } from '@tradewind/simulator/run-command.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');

test.each([
  ['examples/tickets', 'platform', 1, 'never happened, so not tested: '],
  // In the second seed, a restore loses the cancellation of a child that had waited for its parent.
  ['test/declared/depot', 'restores', 390, 'paying:otherwise'],
] as const)(
  '%s has no breach in some seeds of %s, and its report names the ways that sagas took',
  async (folder, scenario, from, says) => {
    const { report, lines } = await runCommand({
      file: path.join(ROOT, folder, 'system.ts'),
      scenarios: [scenario],
      seeds: { from, count: 5 },
      threads: 1,
      progress: createProgress({ write: () => undefined }),
      replayCommand: (seed) => `replay ${seed}`,
    });
    expect(lines.at(-1)).toBe('5 seeds, no breach');
    expect(lines.join('\n')).toContain(says);
    expect(Object.keys(report.seen)).toContainEqual(expect.stringMatching(/\.charge:tolerated$/));
  },
  120_000,
);

test.each(['platform', 'restores'] as const)(
  'tenants with the same ids stay apart in some seeds of %s',
  async (scenario) => {
    const { lines } = await runCommand({
      file: path.join(ROOT, 'test/declared/clinic/system.ts'),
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
