import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { measureInstallation } from '../../../scripts/package/measure.ts';
import { packRelease } from '../../../scripts/package/pack-release.ts';
import { ROOT } from '../../bed/versions.ts';
import { InstallFolder } from '../install-folder.ts';
import { expectTransferToWork } from '../new-project.ts';
import { expectRuntimeToServe } from '../served-project.ts';
import { startVerdaccio, TOOLS, type Registry } from './verdaccio.ts';

const { version } = JSON.parse(readFileSync(path.join(ROOT, 'package.json'), 'utf8')) as { version: string };
const shared = new InstallFolder();
let registry: Registry;
let project: InstallFolder;

beforeAll(async () => {
  registry = await startVerdaccio(shared);
  for (const tarball of Object.values(packRelease(shared.folder))) registry.publish(tarball);
});
afterAll(() => shared.remove());
beforeEach(() => {
  project = new InstallFolder();
  for (const name of Object.keys(project.env)) if (/^npm_/i.test(name)) Reflect.deleteProperty(project.env, name);
  // The managers get a home of their own, so that no cache has an earlier package of the same version.
  const home = (name: string) => path.join(shared.folder, name);
  Object.assign(project.env, {
    HOME: home('home'),
    XDG_CACHE_HOME: home('cache'),
    XDG_DATA_HOME: home('data'),
    npm_config_registry: registry.url,
    pnpm_config_registry: registry.url,
    YARN_REGISTRY: registry.url,
    // pnpm and Yarn hold back a version that has just been published.
    pnpm_config_minimum_release_age: '0',
  });
});
afterEach(() => project.remove());

/** Puts a package manager first on the PATH. */
function offer(name: string, program: string): void {
  const folder = path.join(project.folder, 'bin');
  mkdirSync(folder);
  symlinkSync(path.join(TOOLS, program), path.join(folder, name));
  project.env['PATH'] = `${folder}:${project.env['PATH']}`;
}

/** Goes on in a project that has just been written, and does what its README says. */
async function expectToWorkWith(manager: string, ...exec: string[]): Promise<void> {
  project.enter('points');
  expect(JSON.parse(project.read('package.json'))).toMatchObject({ dependencies: { tradewind: version } });
  expect(existsSync(path.join(project.folder, 'vendor'))).toBe(false);
  project.runSync(manager, 'install');
  expect(project.runSync(manager, 'test')).toMatch(/^ℹ pass 5$/m);
  project.runSync(manager, 'run', 'check');
  project.runSync(manager, ...exec, 'tradewind', 'simulate', '--seeds', '3');
  const stop = await project.npmStart(manager);
  try {
    expectTransferToWork(project, 'node_modules/.bin/tradewind');
  } finally {
    await stop();
  }
}

test('with npm, and then the lean way', async () => {
  project.runSync('npx', '--yes', 'tradewind', 'new', 'points');
  await expectToWorkWith('npm', 'exec', '--');
  project.runSync('rm', '-r', 'node_modules', '.tradewind');
  project.runSync('npm', 'install', '--omit=dev', '--no-save', `tradewind@npm:tradewind-runtime@${version}`);
  const { megabytes, packages } = measureInstallation(project.folder);
  // npm keeps 3 MB of types from the lock file, as optional peers of node-pg-migrate.
  expect(megabytes).toBeLessThanOrEqual(44);
  expect(packages).toBeLessThanOrEqual(80);
  await expectRuntimeToServe(project);
});

test('with pnpm', async () => {
  offer('pnpm', '.bin/pnpm');
  expect(project.runSync('pnpm', 'dlx', 'tradewind', 'new', 'points')).toContain('  pnpm install\n');
  await expectToWorkWith('pnpm', 'exec');
});

test('with Yarn 4', async () => {
  offer('yarn', '@yarnpkg/cli-dist/bin/yarn.js');
  Reflect.deleteProperty(project.env, 'YARN_REGISTRY');
  project.runSync('rm', 'package.json');
  Object.assign(project.env, {
    YARN_NPM_REGISTRY_SERVER: registry.url,
    YARN_UNSAFE_HTTP_WHITELIST: '127.0.0.1',
    YARN_NPM_MINIMAL_AGE_GATE: '0',
    YARN_ENABLE_IMMUTABLE_INSTALLS: 'false',
    YARN_ENABLE_TELEMETRY: 'false',
  });
  const printed = project.runSync('env', 'YARN_NODE_LINKER=node-modules', 'yarn', 'dlx', 'tradewind', 'new', 'points');
  expect(printed).toContain('  yarn install\n');
  await expectToWorkWith('yarn', 'run');
});

test('with Yarn 1, which has no dlx', async () => {
  offer('yarn', 'yarn/bin/yarn.js');
  project.runSync('npx', '--yes', 'tradewind', 'new', 'points');
  await expectToWorkWith('yarn', 'run');
});
