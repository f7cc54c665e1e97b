import { execFile, spawnSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Release } from './releases.ts';

const run = promisify(execFile);
const ROOT = path.join(import.meta.dirname, '..');
/**
 * The folder for checked-out releases. It is outside of the clone, since a release must not find today's node_modules,
 * and PostgreSQL's user must be able to enter.
 */
const CHECKOUTS = `/var/tmp/tradewind-releases-${process.getuid?.()}`;

/** Whether the git history has a release's commit. A shallow clone, or a folder that is not a clone, does not. */
export function isInHistory({ commit }: Release): boolean {
  return spawnSync('git', ['-C', ROOT, 'cat-file', '-e', `${commit}^{commit}`]).status === 0;
}

/**
 * Writes the files of a release into a folder that exists.
 * @throws Error if the history does not have its commit
 * @public The benchmarks use it.
 */
export async function exportRelease(release: Release, folder: string): Promise<void> {
  if (!isInHistory(release))
    throw new Error(`This copy does not have commit ${release.commit}: run \`git fetch --unshallow\` in a clone.`);
  const archive = path.join(folder, 'released.tar');
  await run('git', ['-C', ROOT, 'archive', '--output', archive, release.commit]);
  await run('tar', ['-xf', archive, '-C', folder]);
  rmSync(archive);
}

/**
 * Installs a release by its own script and lock file. The folder is kept for later calls.
 * @param packages `production` to run the release, `complete` to use its tools too
 * @returns the folder
 */
export async function installRelease(
  release: Release,
  packages: 'production' | 'complete' = 'production',
): Promise<string> {
  const folder = path.join(CHECKOUTS, release.commit);
  mkdirSync(CHECKOUTS, { recursive: true, mode: 0o755 });
  if (lstatSync(CHECKOUTS).uid !== process.getuid?.())
    throw new Error(`${CHECKOUTS} belongs to another user, so nothing in it is run.`);
  if (!existsSync(folder)) {
    const partial = path.join(mkdtempSync(path.join(CHECKOUTS, 'partial-')), 'files');
    try {
      mkdirSync(partial, { mode: 0o755 });
      await exportRelease(release, partial);
      if (!existsSync(folder)) renameSync(partial, folder);
    } finally {
      rmSync(path.dirname(partial), { recursive: true });
    }
  }
  await run('./scripts/install', [packages], { cwd: folder });
  return folder;
}
