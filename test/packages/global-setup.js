import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';

const ROOT = path.resolve(import.meta.dirname, '../..');

/**
 * Creates the one installation that the tests share: a project of `tradewind new`, with the tarball of the working
 * tree.
 */
export default function setUp() {
  const folder = mkdtempSync('/var/tmp/tradewind-installed-');
  process.once('exit', () => rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o755);
  const run = (cwd, program, ...args) =>
    execFileSync(program, args, {
      cwd,
      env: { ...process.env, NODE_OPTIONS: '' },
      stdio: ['ignore', 'ignore', 'inherit'],
    });
  run(ROOT, 'npm', 'pack', '--silent', '--pack-destination', folder);
  const tarball = path.join(folder, readdirSync(folder).join());
  const project = path.join(folder, 'points');
  run(folder, path.join(ROOT, 'platform/cli/tradewind'), 'new', project, '--from', tarball);
  run(project, 'npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error');
  Object.assign(process.env, {
    TRADEWIND_TEST_TARBALL: tarball,
    TRADEWIND_TEST_PROJECT: project,
    NODE_COMPILE_CACHE: path.join(folder, 'compiled'),
  });
}
