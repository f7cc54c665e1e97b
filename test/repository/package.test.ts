import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';

interface Manifest {
  name: string;
  dependencies?: Record<string, string>;
}

const root = path.join(import.meta.dirname, '../..');
const manifest = (file: string) => JSON.parse(readFileSync(path.join(root, file), 'utf8')) as Manifest;

/** The files that `npm install` of this repository or its package brings. */
let files: string[];
beforeAll(() => {
  const listed = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], {
    cwd: root,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  // npm 12 prints an object, and older versions a list.
  const [packed] = Object.values(JSON.parse(listed) as Record<string, { files: { path: string }[] }>);
  files = packed?.files.map((file) => file.path) ?? [];
});

test('the package holds what runs and its manual, and no tests of its own', () => {
  expect(files).toEqual(
    expect.arrayContaining([
      'compose.yaml',
      'charts/system/templates/_kafka.yaml',
      'operator/main.ts',
      'platform/deploy/templates/Dockerfile.template',
      'platform/cli/tradewind',
      'platform/console/page/main.tsx',
      'platform/library/entries/index.js',
      'platform/library/generated/types.d.ts',
      'packages/messages/contract.ts',
      'services/contracts/orders.ts',
      'platform/node/choose',
      'platform/node/sized',
      'platform/node/hooks.js',
      'packages/log/postgres/migrations/001_log.sql',
      'services/orders/main.ts',
      'docs/build/declaration.md',
      'platform/library/jest/preset.js',
      'platform/deploy/new-project/template/accounts.test.ts',
    ]),
  );
  // With this file, the entries would lead to the sources, as they do in a clone.
  expect(files).not.toContain('platform/library/package.json');
  expect(
    files.filter(
      (file) =>
        !file.startsWith('platform/deploy/new-project/template/') &&
        /\.(test|conformance)\.|\/(conformance|dist)\/|Dockerfile$|^(bench|charts\/(platform|test)|e2e|test)\//.test(
          file,
        ),
    ),
  ).toEqual([]);
});

test('it depends on what its workspaces depend on, at the same versions', () => {
  // The package `node` comes only with a clone.
  const shipped = files
    .filter((file) => /^\w+\/[\w-]+\/package\.json$/.test(file) && file !== 'platform/node/package.json')
    .map(manifest);
  const wanted = shipped
    .flatMap(({ dependencies = {} }) => Object.entries(dependencies))
    .filter(([name]) => !/^(@tradewind\/|tradewind$)/.test(name));
  expect(manifest('package.json').dependencies).toEqual(Object.fromEntries(wanted));
  expect(shipped.length).toBeGreaterThan(15);
});
