import { expect, test } from '@jest/globals';
import path from 'node:path';
import { createProgress } from '@tradewind/client/progress.ts';
import { runCommand } from '@tradewind/simulator/run-command.ts';

test('routes of their own shape are played from their schemas, and hold under faults and restores', async () => {
  const { lines } = await runCommand({
    file: path.join(import.meta.dirname, 'conformance/inn.ts'),
    scenarios: ['platform', 'restores'],
    seeds: { from: 1, count: 3 },
    threads: 1,
    progress: createProgress({ write: () => undefined }),
    replayCommand: (seed) => `replay ${seed}`,
  });
  expect(lines.join('\n')).toMatch(/POST \/rooms +201 × .*no breach$/s);
});
