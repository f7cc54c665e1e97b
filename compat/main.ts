import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { createFolder } from '../test/bed/bed.ts';
import { today } from '../test/bed/versions.ts';
import { installRelease, isInHistory } from './checkout.ts';
import { say } from './harness/progress.ts';
import { startedReleases } from './harness/scope.ts';
import { readLogEnds, removeScratch } from './harness/scratch.ts';

/**
 * Runs the tests of compatibility with jest, which gets the arguments. The exit code is 0 if compatible, 1 if not, 2 if they
 * could not run, and 130 if interrupted.
 */
try {
  await installReleases();
  process.exitCode = await runInScratch(process.argv.slice(2));
} catch (error) {
  say(`compat: ${errorMessage(error)}`);
  process.exitCode = 2;
}

async function installReleases(): Promise<void> {
  const missing = startedReleases.find((release) => !isInHistory(release));
  if (missing)
    throw new Error(
      `the git history lacks release ${missing.version} (${missing.commit}); run \`git fetch --unshallow\` in a clone`,
    );
  for (const release of startedReleases) {
    say(`Installing ${release.version}, unless an earlier run did`);
    await installRelease(release);
  }
}

async function runInScratch(patterns: string[]): Promise<number> {
  const scratch = createFolder('compat');
  try {
    const code = await runJest(patterns, scratch);
    if (code === 1) say(['', 'The last lines of the logs:', ...readLogEnds(scratch)].join('\n'));
    return code;
  } finally {
    await removeScratch(scratch);
  }
}

/** Runs jest in its own process group, so that one signal ends all that a failed or interrupted test has left. */
async function runJest(args: string[], scratch: string): Promise<number> {
  const jest = spawn(
    process.execPath,
    ['node_modules/jest/bin/jest.js', '--config=test/jest/compat.config.js', ...args],
    {
      cwd: today.root,
      env: {
        ...process.env,
        NODE_OPTIONS: '--experimental-vm-modules --disable-warning=ExperimentalWarning',
        TRADEWIND_TEST_FOLDER: scratch,
      },
      stdio: ['ignore', 'inherit', 'inherit'],
      detached: true,
    },
  );
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => jest.kill('SIGKILL'));
  await once(jest, 'exit');
  if (jest.pid !== undefined) killGroup(jest.pid);
  return jest.exitCode ?? 130;
}

function killGroup(leader: number): void {
  try {
    process.kill(-leader, 'SIGKILL');
  } catch {
    // No process of the group is left.
  }
}
