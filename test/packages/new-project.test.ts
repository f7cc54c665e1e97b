import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { InstallFolder } from './install-folder.ts';
import { expectJestToPass, importTestFrom, prepareForJest } from './new-project.ts';

let project: InstallFolder;
beforeEach(() => {
  project = new InstallFolder();
  project.createProject('points');
  project.useSharedInstall();
});
afterEach(() => project.remove());

test('a new project has the tarball that Tradewind came from, and the pages that its README names', () => {
  const { dependencies } = JSON.parse(project.read('package.json')) as { dependencies: { tradewind: string } };
  const tarball = path.basename(String(process.env['TRADEWIND_TEST_TARBALL']));
  expect(dependencies).toEqual({ tradewind: `file:vendor/${tarball}` });
  const links = project.read('README.md').match(/(?<=\]\()[^)]+/g) ?? [];
  expect(links.length).toBeGreaterThan(5);
  expect([...links, `vendor/${tarball}`].filter((file) => !existsSync(path.join(project.folder, file)))).toEqual([]);
});

test('its tests pass', () => expect(project.runSync('npm', 'test')).toMatch(/^ℹ pass 5$/m));

test('tradewind test ends with 1 after a failure, which names its line, and with 2 if there is no test', () => {
  project.write('accounts.test.ts', project.read('accounts.test.ts').replace('balance: 70', 'balance: 71'));
  expect(project.spawn('npx', ['tradewind', 'test', 'accounts.test.ts'])).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/at state\.balance: expected 71, got 70\s+at .*accounts\.test\.ts:13/),
  });
  expect(project.spawn('npx', ['tradewind', 'test', 'vendor'])).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/^tradewind: .*vendor has no test.*\n$/),
  });
});

test('Jest runs its tests with the preset', () => {
  prepareForJest(project);
  expectJestToPass(project);
});

test('Vitest runs its tests without a configuration', () => {
  importTestFrom(project, 'vitest');
  // The project's own node_modules is shared with other tests.
  project.runSync('npm', 'install', '--prefix', '.runner', '--prefer-offline', '--no-audit', 'vitest@5.1.2');
  const vitest = ['.runner/node_modules/vitest/vitest.mjs', 'run', '--test-timeout=120000', '--reporter=tap-flat'];
  expect(project.runSync(process.execPath, ...vitest).match(/^ok /gm)).toHaveLength(5);
});
