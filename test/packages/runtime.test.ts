import { mkdirSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Manifest } from '../../scripts/package/manifests.ts';
import { writeRuntime } from '../../scripts/package/runtime.ts';
import { InstallFolder } from './install-folder.ts';
import { expectRuntimeToServe } from './served-project.ts';

const project = new InstallFolder();
afterAll(() => project.remove());

// This stands in for an installation, which `make test-registry` makes: only the declared dependencies can be found.
beforeAll(() => {
  project.createProject('points');
  const modules = path.join(project.useSharedInstall().folder, 'node_modules');
  const shared = realpathSync(modules);
  rmSync(modules);
  writeRuntime(path.join(shared, 'tradewind'), path.join(modules, 'tradewind'));
  const { dependencies } = JSON.parse(readFileSync(path.join(modules, 'tradewind/package.json'), 'utf8')) as Manifest;
  for (const name of Object.keys(dependencies)) symlinkSync(path.join(shared, name), path.join(modules, name));
  mkdirSync(path.join(modules, '.bin'));
  symlinkSync('../tradewind/platform/cli/tradewind', path.join(modules, '.bin/tradewind'));
});

test('tradewind-runtime serves and embeds a new project, and its ledger holds', () => expectRuntimeToServe(project));

test("it embeds beside an application's tracer, although it lacks OpenTelemetry's packages", () => {
  project.write('traced.cjs', "globalThis[Symbol.for('opentelemetry.js.api.1')] = { trace: {} };");
  expect(project.runSync(process.execPath, '--require', './traced.cjs', 'app.cjs')).toBe('[]\n');
});

test('it says in one line what it leaves out', () => {
  const tradewind = 'node_modules/.bin/tradewind';
  expect(project.spawn(tradewind, ['simulate'])).toMatchObject({
    status: 2,
    stderr: 'tradewind: tradewind-runtime has no command simulate: install the package tradewind for it\n',
  });
  expect(project.runSync(tradewind, '--help')).toMatch(/^Commands:\n +serve /m);
  expect(
    project.spawn('env', ['CONSOLE=on', 'DATABASE_URL=postgres://127.0.0.1/none', tradewind, 'serve']),
  ).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/^tradewind: this needs \S+, which tradewind-runtime leaves out.*\n$/m),
  });
});
