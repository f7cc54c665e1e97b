import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';

const root = path.join(import.meta.dirname, '../..');

/** The workspaces of a small sample repository. */
const workspaces = [
  ...['packages/chassis', 'packages/core', 'packages/host', 'platform/cli', 'platform/library'],
  ...['services/contracts', 'services/orders', 'services/payments', 'services/shop'],
];

/** The test cases: a file, its one import, and the rule that forbids it. */
const imports: [file: string, specifier: string, rule?: string][] = [
  ['packages/host/fine.ts', '@tradewind/chassis/a.ts'],
  ['packages/chassis/deep/up.ts', '@tradewind/host/a.ts', 'workspaces-have-an-order'],
  ['packages/chassis/up.test.ts', '@tradewind/host/a.ts'],
  ['packages/host/relative.ts', '../chassis/a.ts', 'workspaces-are-imported-by-name'],
  ['packages/chassis/platform.ts', '@tradewind/cli/a.ts', 'workspaces-have-an-order'],
  ['packages/chassis/conformance/suite.ts', '@tradewind/contracts/a.ts', 'packages-know-no-shop'],
  ['packages/chassis/detour.test.ts', '../../test/bed.ts'],
  ['packages/chassis/contract.ts', '../../test/a.ts', 'sources-need-no-tests'],
  ['packages/core/sagas/heavy.ts', './runtime/a.ts', 'declarations-import-no-runtime'],
  ['packages/core/http/runtime/up.ts', '../../sagas/runtime/a.ts', 'folders-have-an-order'],
  ['packages/core/views/runtime/down.ts', '../../sagas/runtime/a.ts'],
  ['test/bed.ts', './shop.ts', 'test-beds-of-packages-know-no-shop'],
  ['test/shop.ts', '@tradewind/orders/a.ts'],
  ['platform/cli/start.test.ts', '@tradewind/contracts/a.ts', 'platform-knows-no-shop'],
  ['services/shop/commands/door.ts', '@tradewind/cli/a.ts', 'commands-have-no-private-door'],
  ['services/orders/fine.ts', '@tradewind/contracts/a.ts'],
  ['services/orders/other.test.ts', '@tradewind/payments/a.ts', 'services-know-only-contracts'],
  ['services/contracts/back.ts', '@tradewind/orders/a.ts', 'services-know-only-contracts'],
  ['services/orders/door.ts', '@tradewind/cli/a.ts', 'services-have-no-private-door'],
  ['services/orders/domain/io.ts', 'node:fs', 'domain-is-pure'],
  ['services/orders/domain/driver.ts', 'pg', 'domain-is-pure'],
  ['services/shop/system.ts', '@tradewind/payments/a.ts'],
  ['examples/inn/fine.ts', 'tradewind'],
  ['examples/inn/deep.ts', '@tradewind/chassis/a.ts', 'examples-import-only-tradewind'],
  ['examples/inn/driver.ts', 'pg', 'examples-import-only-tradewind'],
  ['platform/deploy/new-project/template/fine.ts', 'tradewind'],
  ['platform/deploy/new-project/template/deep.ts', '@tradewind/chassis/a.ts', 'template-imports-only-tradewind'],
  ['operator/main.ts', '@tradewind/cli/a.ts', 'operator-uses-packages-only'],
];

let folder: string;
let violations: { from: string; rule: { name: string } }[];

function write(file: string, text = 'export {};'): void {
  mkdirSync(path.join(folder, path.dirname(file)), { recursive: true });
  writeFileSync(path.join(folder, file), text);
}

beforeAll(() => {
  folder = realpathSync(mkdtempSync(path.join(tmpdir(), 'arrows-')));
  mkdirSync(path.join(folder, 'node_modules/@tradewind'), { recursive: true });
  for (const workspace of workspaces) {
    const name = `@tradewind/${path.basename(workspace)}`;
    write(`${workspace}/package.json`, JSON.stringify({ name }));
    write(`${workspace}/a.ts`);
    symlinkSync(path.join(folder, workspace), path.join(folder, 'node_modules', name));
  }
  const empty = [
    'test/a.ts',
    'packages/core/sagas/runtime/a.ts',
    'platform/library/generated/types.d.ts',
    'services/contracts/ids.ts',
    'platform/library/index.ts',
  ];
  for (const file of [...empty, 'node_modules/pg/index.js']) write(file);
  write(
    'platform/library/generated/paths.json',
    JSON.stringify({ compilerOptions: { paths: { tradewind: ['../index.ts'] } } }),
  );
  for (const [file, specifier] of imports) write(file, `import '${specifier}';`);

  const options = ['--config', path.join(root, '.dependency-cruiser.cjs'), '--output-type', 'json'];
  const folders = ['packages', 'platform', 'services', 'examples', 'operator'];
  const program = path.join(root, 'node_modules/.bin/depcruise');
  const { stdout, stderr } = spawnSync(process.execPath, [program, ...options, ...folders], {
    cwd: folder,
    encoding: 'utf8',
  });
  if (!stdout) throw new Error(stderr);
  ({ violations } = (JSON.parse(stdout) as { summary: { violations: typeof violations } }).summary);
});
afterAll(() => rmSync(folder, { recursive: true }));

test.each(imports.map(([file, specifier, rule = 'allowed']) => [file, specifier, rule]))(
  '%s imports %s: %s',
  (file, _, verdict) => {
    const broken = violations.filter(({ from }) => from === file).map(({ rule }) => rule.name);
    expect(broken.join() || 'allowed').toBe(verdict);
  },
);
