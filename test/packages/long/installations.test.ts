import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import path from 'node:path';
import { ROOT } from '../../bed/versions.ts';
import { InstallFolder } from '../install-folder.ts';
import { expectJestToPass, expectProjectToWork, prepareForJest } from '../new-project.ts';

let tools: InstallFolder;
let project: InstallFolder;
beforeAll(() => {
  tools = new InstallFolder();
  tools.install('--prefix', 'old', '--ignore-scripts', 'npm@10');
  tools.install('--prefix', 'new', '--ignore-scripts', 'npm@12');
  tools.write('package.json', JSON.stringify({ allowScripts: { node: true } }));
  tools.install('node@20');
});
afterAll(() => tools.remove());
beforeEach(() => {
  project = new InstallFolder();
});
afterEach(() => project.remove());

/** Puts these folders first on the PATH, and clears the variables that the npm running the tests has set. */
function useTools(...folders: string[]): void {
  for (const name of Object.keys(project.env))
    if (/^npm_(?!config_(registry|cache|cafile)$)/.test(name)) Reflect.deleteProperty(project.env, name);
  const first = folders.map((each) => path.join(tools.folder, each, 'node_modules/.bin'));
  project.env['PATH'] = [...first, project.env['PATH']].join(':');
}

function createByNpx(...source: string[]): string {
  project.runSync('npx', '--yes', '--prefer-offline', ...source, 'tradewind', 'new', 'points');
  project.enter('points');
  project.install();
  return (JSON.parse(project.read('package.json')) as { dependencies: { tradewind: string } }).dependencies.tradewind;
}

test('by npx from a tarball, with npm 10 on Node.js 20, and Jest on our own Node.js', async () => {
  useTools('old', '.');
  expect([project.runSync('node', '--version'), project.runSync('npm', '--version')].join()).toMatch(/^v20\..*\n,10\./);
  expect(createByNpx(`--package=${process.env['TRADEWIND_TEST_TARBALL']}`)).toMatch(/^file:vendor\//);
  await expectProjectToWork(project);
  project.env['PATH'] = `${path.dirname(process.execPath)}:${project.env['PATH']}`;
  prepareForJest(project);
  expectJestToPass(project);
  project.runSync('npm', 'pkg', 'set', 'jest.extensionsToTreatAsEsm[]=.ts');
  expectJestToPass(project, '--experimental-vm-modules');
});

test('by npx from a git URL, with npm 12', async () => {
  useTools('new');
  // The test makes its own repository of the current files, since the checkout may be shallow, or have changes.
  const repository = path.join(project.folder, 'tradewind.git');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  const git = (...args: string[]) =>
    project.runSync('git', ...author, '--git-dir', repository, '--work-tree', ROOT, ...args);
  project.runSync('git', 'init', '--quiet', '--bare', repository);
  git('add', '--all');
  git('commit', '--quiet', '--message', 'Tradewind');
  const commit = git('rev-parse', 'HEAD').trim();
  expect(createByNpx('--allow-git=all', `--package=git+file://${repository}`)).toBe(
    `git+file://${repository}#${commit}`,
  );
  await expectProjectToWork(project);
});

test('from a clone, with npm 12', async () => {
  useTools('new');
  project.runSync(path.join(ROOT, 'platform/cli/tradewind'), 'new', 'points');
  project.enter('points');
  project.install();
  expect(project.read('package.json')).toContain(`"file:${ROOT}"`);
  await expectProjectToWork(project);
});
