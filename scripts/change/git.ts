import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';

/** The branches that a change is compared with by default. The first that exists counts. */
const SHARED_BRANCHES = ['@{upstream}', 'origin/HEAD', 'main'];

function git(root: string, ...args: string[]) {
  return spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 64_000_000 });
}

function listPaths(root: string, command: string, ...args: string[]): string[] {
  const { status, stdout, stderr, error } = git(root, command, '-z', ...args);
  if (status !== 0) throw new Error(`git ${command} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.split('\0').filter(Boolean);
}

/**
 * Returns the commit at which the present work left `given`, or else the branch that it will join.
 * @throws if `given` names no commit of this history.
 */
export function findBase(root: string, given?: string): string {
  for (const name of given ? [given] : [...SHARED_BRANCHES, 'HEAD']) {
    const { status, stdout } = git(root, 'merge-base', '--end-of-options', 'HEAD', name);
    if (status === 0) return stdout.trim();
  }
  throw new Error(given ? `BASE=${given} names no commit of this history.` : `${root} has no git history.`);
}

/** Lists the files that differ from `base`, committed or not. A renamed file is listed under both names. */
export function listChanged(root: string, base: string): string[] {
  const tracked = listPaths(root, 'diff', '--name-only', '--no-renames', base, '--');
  return [...new Set([...tracked, ...listPaths(root, 'ls-files', '--others', '--exclude-standard')])].sort();
}

/** Lists the files that exist now, without those that git ignores. */
export function listFiles(root: string): string[] {
  const known = listPaths(root, 'ls-files', '--cached', '--others', '--exclude-standard');
  return known.filter((file) => existsSync(path.join(root, file)));
}
