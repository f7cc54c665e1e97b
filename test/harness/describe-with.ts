import { spawnSync } from 'node:child_process';
import { describe, test } from '@jest/globals';
import { browserProgram } from './browser.ts';
import { titleForMissing, type Program } from '../jest/not-tested.ts';

const PULLED_WITHIN_MS = 120_000;

/** Declares tests that need a program. Without it they are skipped and reported at the end, or fail where CI is set. */
export function describeWith(program: Program, declare: () => void): void {
  if (isInstalled(program)) return declare();
  if (!process.env['CI']) return describe.skip(titleForMissing(program), declare);
  test(`${program} is installed`, () => {
    throw new Error(`These tests need ${program}, which is not installed.`);
  });
}

/** Declares tests that need an image. Where it cannot be had, they are skipped and reported at the end. */
export function describeWithImage(image: string, declare: () => void): void {
  const does = (...args: string[]) => spawnSync('docker', args, { timeout: PULLED_WITHIN_MS }).status === 0;
  if (does('image', 'inspect', image) || does('pull', '--quiet', image)) return declare();
  describe.skip(titleForMissing(image), declare);
}

export function isInstalled(program: string): boolean {
  if (program === 'chromium') return browserProgram !== undefined;
  return spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;
}
