import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';

const ROOT = path.join(import.meta.dirname, '../../..');
/** The folder lies within the repository, so that its files find the packages. */
mkdirSync(path.join(ROOT, '.cache'), { recursive: true });
const folder = mkdtempSync(path.join(ROOT, '.cache/shared-modules-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A test file that prints what it finds, and then leaves a trace in each place. */
const LITTERING = `
  import { jest, test } from '@jest/globals';
  import { systemClock } from '@tradewind/chassis/system/clock.ts';
  import { VirtualClock } from '../../test/harness/virtual-clock.ts';

  const { fixture } = await import('./fixture.ts');

  test('litters', async () => {
    const ticksBefore = globalThis.ticks;
    for (let turn = 0; turn < 5; turn += 1) await new Promise((resolve) => setImmediate(resolve));
    const found = {
      product: 'isMarked' in systemClock,
      harness: 'isMarked' in VirtualClock,
      fixture: 'isMarked' in fixture,
      variable: 'MARK' in process.env,
      spy: jest.isMockFunction(systemClock.now),
      fakeTime: Date.now() === 0,
      runningClock: globalThis.ticks !== ticksBefore,
    };
    process.stdout.write(JSON.stringify(Object.keys(found).filter((name) => found[name])) + '\\n');

    for (const each of [systemClock, VirtualClock, fixture]) each.isMarked = true;
    process.env.MARK = '1';
    jest.spyOn(systemClock, 'now');
    jest.useFakeTimers({ now: 0, doNotFake: ['setImmediate'] });
    const clock = new VirtualClock();
    const tick = () => {
      globalThis.ticks = (globalThis.ticks ?? 0) + 1;
      clock.after(1, tick);
    };
    tick();
  });`;

test('a file finds the product as the last one left it and nothing else, unless it asks for its own modules', () => {
  writeFileSync(path.join(folder, 'fixture.ts'), 'export const fixture = {};');
  for (const name of ['one', 'two']) writeFileSync(path.join(folder, `${name}.test.ts`), LITTERING);
  const own = `/** @jest-environment ${path.join(ROOT, 'test/jest/environment.js')} */`;
  writeFileSync(path.join(folder, 'own.test.ts'), own + LITTERING);
  const config = ['--config', 'test/jest/shared-modules/config.js', '--globalSetup=', '--globalTeardown='];
  const files = ['--roots', folder, '--testMatch', `${folder}/*.test.ts`];
  const jest = ['--experimental-vm-modules', 'node_modules/jest/bin/jest.js', ...config, '--runInBand', ...files];
  const { stdout, stderr } = spawnSync(process.execPath, jest, { cwd: ROOT, encoding: 'utf8', timeout: 100_000 });

  expect(stderr).toMatch(/^Tests: +3 passed, 3 total$/m);
  expect(stdout.trim().split('\n').sort()).toEqual(['["product"]', '[]', '[]']);
});
