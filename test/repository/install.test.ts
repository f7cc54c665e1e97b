import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/**
 * A small project with our install script. Its package `node` gets its program from an install script, as the real one
 * does.
 */
let project: string;

beforeAll(() => {
  project = realpathSync(mkdtempSync(path.join(tmpdir(), 'install-')));
  const source = path.join(project, 'source');
  mkdirSync(source);
  const writesProgram = `if (require('fs').existsSync('../../no-build')) process.exit(1); require('fs').mkdirSync('bin'); require('fs').writeFileSync('bin/node', '#!/bin/sh\\necho it runs\\n', { mode: 0o755 })`;
  writeFileSync(path.join(source, 'install.js'), writesProgram);
  writeJson('source/package.json', {
    name: 'node',
    version: '1.0.0',
    bin: { node: 'bin/node' },
    scripts: { preinstall: 'node install.js' },
  });
  run('npm', 'pack', './source', '--silent');
  writeJson('package.json', {
    name: 'project',
    optionalDependencies: { node: 'file:node-1.0.0.tgz' },
    allowScripts: { [`file:${project}/node-1.0.0.tgz`]: true },
  });
  run('npm', 'install', '--package-lock-only', '--offline');
  for (const file of ['scripts/install', 'platform/node/choose'])
    cpSync(path.join(import.meta.dirname, '../..', file), path.join(project, file));
  writeFileSync(
    path.join(project, '.npmrc-of-user'),
    'ignore-scripts=true\nbin-links=false\npackage-lock=false\nomit[]=optional\noffline=true\n',
  );
});
afterAll(() => rmSync(project, { recursive: true }));

function writeJson(file: string, content: object): void {
  writeFileSync(path.join(project, file), JSON.stringify(content));
}

function run(program: string, ...args: string[]): string {
  const { PATH, HOME } = process.env;
  const env = { PATH, HOME, npm_config_userconfig: path.join(project, '.npmrc-of-user') };
  return execFileSync(program, args, { cwd: project, encoding: 'utf8', env });
}

test('make installs what runs, whatever the settings of npm are, and again where something is missing', () => {
  expect(run('scripts/install', 'production')).toMatch(/^Installing packages for running/);
  expect(run('node_modules/.bin/node')).toBe('it runs\n');
  expect(run('scripts/install', 'production')).toBe('');
  rmSync(path.join(project, 'node_modules/node/bin'), { recursive: true });
  expect(run('scripts/install', 'complete')).toMatch(/^Installing packages for developing/);
  expect(run('node_modules/.bin/node')).toBe('it runs\n');
});

test("where the pinned Node.js cannot be downloaded, the user's own serves", () => {
  rmSync(path.join(project, 'node_modules'), { recursive: true, force: true });
  writeFileSync(path.join(project, 'no-build'), '');
  expect(run('scripts/install', 'production')).toContain('npm could not install the pinned Node.js');
  expect(run('node_modules/.bin/node', '--version')).toBe(run('node', '--version'));
  expect(run('scripts/install', 'production')).toBe('');
});
