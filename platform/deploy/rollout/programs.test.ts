import { existsSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { useProjectFolder } from '../conformance/sample-project.ts';
import { runProgram } from './programs.ts';

const folder = useProjectFolder();

test('an interrupted program may still print and clean up', async () => {
  const script = "trap 'echo cancelled >&2; exit 1' TERM; touch started; while [ -e started ]; do sleep 0.05; done";
  const interruption = new AbortController();
  const ended = runProgram('sh', ['-c', script], { cwd: folder.at('.'), signal: interruption.signal });
  await waitUntil('the program runs', () => existsSync(folder.at('started')));
  interruption.abort();
  await expect(ended).rejects.toThrow('sh: cancelled');
});
