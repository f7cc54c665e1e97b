import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { createFolder } from '../../../test/bed/bed.ts';
import { runTradewind } from '../../../test/harness/run-tradewind.ts';

jest.setTimeout(120_000);

let folder: string;
beforeEach(() => {
  folder = createFolder('start');
});
afterEach(() => rmSync(folder, { recursive: true }));

test('a platform that was started answers the other commands until it is told to stop', async () => {
  const told = new AbortController();
  const { promise: up, resolve } = Promise.withResolvers<string>();
  const ended = runTradewind(folder, ['start', '--port', '0'], { interrupted: () => told.signal, err: resolve });
  const [, origin = ''] =
    /^Tradewind is up: (http\S+)\/console#secret=/.exec((await Promise.race([up, ended])) as string) ?? [];
  expect(await runTradewind(folder, ['orders', 'list'])).toMatchObject({ code: 0, err: '' });
  expect(await runTradewind(folder, ['start', '--port', '0'])).toMatchObject({
    code: 2,
    err: expect.stringMatching(
      new RegExp(
        `^tradewind: a platform \\(pid \\d+\\) is running on ${folder} and serves ${origin}/console; [^\\n]+$`,
      ),
    ),
  });
  expect(await runTradewind(path.join(folder, 'other'), ['start', '--port', new URL(origin).port])).toMatchObject({
    code: 2,
    err: expect.stringMatching(new RegExp(`^tradewind: another platform serves ${origin}/console [^\\n]+$`)),
  });
  told.abort();
  expect(await ended).toMatchObject({ code: 0 });
  expect(await runTradewind(folder, ['orders', 'list'])).toMatchObject({
    code: 2,
    err: expect.stringContaining('no platform is running'),
  });
});
