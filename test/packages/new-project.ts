import { expect } from '@jest/globals';
import path from 'node:path';
import { ROOT } from '../bed/versions.ts';
import type { InstallFolder } from './install-folder.ts';

/** Asserts that the commands in a new project's README work, after its `npm install`. */
export async function expectProjectToWork(project: InstallFolder): Promise<void> {
  expect(project.runSync('npm', 'test')).toMatch(/^ℹ pass 5$/m);
  project.runSync('npm', 'run', 'check');
  project.runSync('npx', 'tradewind', 'simulate', '--seeds', '5');
  const stop = await project.npmStart();
  try {
    expectTransferToWork(project, 'node_modules/.bin/tradewind');
  } finally {
    await stop();
  }
}

/** Asserts that the calls in a new project's README transfer points, while its system runs. */
export function expectTransferToWork(project: InstallFolder, command: string): void {
  for (const [call] of project.read('README.md').matchAll(/npx tradewind call .*/g))
    project.runSync('sh', '-c', call.replace('npx tradewind', command));
  expect(project.runSync(command, 'ledger', 'check', '--wait', '60s')).toContain('neither makes nor loses');
  const { state } = JSON.parse(project.runSync(command, 'call', 'GET', '/accounts/bob')) as { state: object };
  expect(state).toEqual({ isOpen: true, balance: 35 });
}

/** Rewrites the project's tests as a user of Jest would write them. */
export function prepareForJest(project: InstallFolder): void {
  importTestFrom(project, '@jest/globals');
  project.runSync('npm', 'pkg', 'set', 'jest.preset=tradewind');
}

export function importTestFrom(project: InstallFolder, runner: string): void {
  for (const file of ['accounts.test.ts', 'transfers.test.ts', 'system.test.ts'])
    project.write(
      file,
      project
        .read(file)
        .replace("'node:test'", `'${runner}'`)
        .replace(/seeds: \d+/, 'seeds: 2'),
    );
}

/** Runs this repository's Jest in the project, on the first Node.js of the project's PATH. */
export function runJest(project: InstallFolder, ...ofNode: string[]): object {
  const jest = [path.join(ROOT, 'node_modules/jest/bin/jest.js'), '--cacheDirectory=.cache', '--runInBand', '--json'];
  return JSON.parse(project.runSync('node', ...ofNode, ...jest));
}

export function expectJestToPass(project: InstallFolder, ...ofNode: string[]): void {
  expect(runJest(project, ...ofNode)).toMatchObject({ numPassedTests: 5 });
}
