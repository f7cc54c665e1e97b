import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createProject } from './create-project.ts';
import { findDependency, parseDependency, type Dependency } from './dependency.ts';
import { findManager } from './manager.ts';

let place: string;
beforeEach(() => {
  place = mkdtempSync(path.join(tmpdir(), 'starter-'));
});
afterEach(() => rmSync(place, { recursive: true }));

const at = (file: string) => path.join(place, file);
const read = (file: string) => readFileSync(at(file), 'utf8');
const clone: Dependency = { type: 'spec', spec: 'file:/clones/$& "one"' };

function write(file: string, content: unknown): void {
  mkdirSync(path.dirname(at(file)), { recursive: true });
  writeFileSync(at(file), JSON.stringify(content));
}

test('package and system get the name of the folder, which may be a new git repository', () => {
  write('points/.git/HEAD', '');
  const { files } = createProject(at('points'), clone);
  expect(files).toEqual(expect.arrayContaining(['.gitignore', 'AGENTS.md', 'README.md', 'system.ts', 'tsconfig.json']));
  expect(JSON.parse(read('points/package.json'))).toMatchObject({
    name: 'points',
    dependencies: { tradewind: clone.spec },
  });
  expect(read('points/system.ts')).toContain("system('points'");
});

test.each([
  ['1.2.3', 'RUN npm ci'],
  ['https://example.com/t.tgz', 'RUN npm ci'],
  ['file:vendor/t.tgz', 'COPY vendor vendor\nRUN npm ci'],
  ['git+https://example.com/t.git#a1', '--no-install-recommends git'],
  ['https://example.com/t.git', '--no-install-recommends git'],
  ['git+ssh://git@example.com/t.git#a1', '#   npm pack ./node_modules/tradewind'],
  ['file:/clones/one', 'COPY tradewind-*.tgz'],
])('the Dockerfile can install Tradewind from %s', (spec, step) => {
  expect(createProject(at('points'), { type: 'spec', spec }).files).toContain('.dockerignore');
  expect(read('points/Dockerfile')).toContain(step);
  expect(read('points/Dockerfile')).not.toMatch(/\{\{|my-system/);
});

test.each([
  ['npm/11.6.4 node/v24', 'package-lock.json', 'npm ci'],
  ['pnpm/12.1.0 npm/?', 'pnpm-lock.yaml', 'pnpm@12.1.0 install'],
  ['yarn/1.22.22 npm/?', 'yarn.lock', 'yarn@1.22.22 install'],
  ['yarn/4.19.0 npm/?', 'yarn.lock', 'cli-dist@4.19.0 yarn'],
])('under %s, the image and the workflow install from %s', (agent, lock, command) => {
  createProject(at('points'), { type: 'spec', spec: '1.2.3' }, undefined, findManager(agent));
  expect(read('points/Dockerfile')).toContain(`COPY package.json ${lock}`);
  for (const file of ['Dockerfile', '.github/workflows/images.yml']) expect(read(`points/${file}`)).toContain(command);
});

test('a folder of any name will do if the system gets another', () => {
  expect(createProject(at('a/My Points'), clone, 'points').name).toBe('points');
});

test("the project's tools are those that Tradewind is checked with", () => {
  const { devDependencies: ours } = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'));
  createProject(at('points'), clone);
  const typescript = ours['@typescript/native'].replace('npm:typescript@', '');
  expect({ ...ours, typescript }).toMatchObject(JSON.parse(read('points/package.json')).devDependencies);
});

test.each<[string, string, RegExp, Dependency?]>([
  ['a folder that is not empty', 'full', /is not empty, it has "notes"/],
  ['a file', 'full/notes', /is a file/],
  ['a folder beneath a file', 'full/notes/points', /cannot be written: ENOTDIR/],
  ['a name with capitals', 'new/My Points', /"My Points" cannot name a system: .* add --name$/],
  ['the name of the dependency', 'tradewind', /needs the name tradewind for itself/],
  ['a tarball that vanishes', 'new/points', /cannot be written: ENOENT/, { type: 'tarball', file: '/gone.tgz' }],
])('%s is refused, and nothing changes', (_, folder, says, dependency = clone) => {
  write('full/notes', 'mine');
  expect(() => createProject(at(folder), dependency)).toThrow(says);
  expect(readdirSync(place, { recursive: true })).toEqual(['full', 'full/notes']);
});

describe('the project depends on Tradewind as it was installed', () => {
  function createAfterInstall(declared: string | undefined, resolved: string | undefined) {
    write('owner/package.json', { dependencies: { tradewind: declared } });
    write('owner/node_modules/tradewind/package.json', { name: 'tradewind', version: '1.2.3' });
    if (declared)
      write('owner/node_modules/.package-lock.json', {
        packages: { 'node_modules/tradewind': { version: '1.2.3', resolved } },
      });
    const { tradewind, files } = createProject(at('points'), findDependency(at('owner/node_modules/tradewind')));
    return [tradewind, files.includes('.npmrc') ? read('points/.npmrc') : ''];
  }

  test.each([
    [
      'git+https://example.com/t.git#main',
      'git+ssh://git@example.com/t.git#a1',
      'git+https://example.com/t.git#a1',
      'allow-git=root\n',
    ],
    ['someone/t', 'git+ssh://git@example.com/t.git#a1', 'git+ssh://git@example.com/t.git#a1', 'allow-git=root\n'],
    ['https://example.com/t.tgz', 'https://example.com/t.tgz', 'https://example.com/t.tgz', 'allow-remote=root\n'],
    ['^1.0.0', undefined, '1.2.3', ''],
  ])('from %s', (declared, resolved, ...expected) => expect(createAfterInstall(declared, resolved)).toEqual(expected));

  test.each([
    ['pnpm', 'owner/node_modules/.pnpm/tradewind@1.2.3/node_modules/tradewind', 'latest'],
    ['a global installation', 'owner/node_modules/tradewind', undefined],
  ])('from a registry, by %s', (_, root, declared) => {
    write('owner/package.json', { dependencies: { tradewind: declared } });
    write(`${root}/package.json`, { name: 'tradewind', version: '1.2.3' });
    expect(findDependency(at(root))).toEqual({ type: 'spec', spec: '1.2.3' });
  });

  test('from the tarball of a clone, by a global installation', () => {
    write('owner/node_modules/tradewind/package.json', { name: 'tradewind', version: '1.2.3', private: true });
    expect(findDependency(at('owner/node_modules/tradewind'))).toMatchObject({ type: 'installed' });
  });

  test('from a tarball, of which it gets a copy', () => {
    write('t.tgz', 'bytes');
    expect(createAfterInstall('file:../t.tgz', 'file:../t.tgz')).toEqual(['file:vendor/t.tgz', '']);
    expect(read('points/vendor/t.tgz')).toBe('"bytes"');
  });

  test('from a tarball that is gone, in whose place the installed files are packed', () => {
    expect(createAfterInstall('file:../t.tgz', 'file:../t.tgz')).toEqual(['file:vendor/tradewind-1.2.3.tgz', '']);
    expect(String(execFileSync('tar', ['-tf', at('points/vendor/tradewind-1.2.3.tgz')]))).toBe(
      'package/package.json\n',
    );
  });

  test('from a clone, or from what the user names', () => {
    write('clone/package.json', { name: 'tradewind' });
    const linked = { type: 'spec', spec: `file:${at('clone')}` };
    expect([findDependency(at('clone')), parseDependency(at('clone'))]).toEqual([linked, linked]);
    expect(() => parseDependency(at('gone.tgz'))).toThrow('is neither a tarball nor a clone');
  });
});
