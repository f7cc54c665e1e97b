import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Makes git ignore all of a folder of ours, whatever the project's own `.gitignore` says. */
export function keepFromGit(folder: string): void {
  const file = path.join(folder, '.gitignore');
  // A project that is used as a data folder must not lose its sources.
  if (!existsSync(file) && !existsSync(path.join(folder, 'package.json'))) writeFileSync(file, '*\n');
}

/** Whether `git add` would take a new file at this place. */
export function wouldGitTake(file: string): boolean {
  const cwd = path.dirname(path.resolve(file));
  // The exit code is 0 for an ignored file, and 128 outside of a repository.
  return spawnSync('git', ['check-ignore', '--quiet', '--', `./${path.basename(file)}`], { cwd }).status === 1;
}
