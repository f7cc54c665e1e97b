import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';

/**
 * Returns a folder that the test files of one run share. The first to ask for a key fills it, and the end of the run
 * removes it. Two files that ask at the same time both fill one, and both get the one that was ready first.
 */
export function oncePerRun(key: string, fill: (folder: string) => void): string {
  const run = process.env.TRADEWIND_TEST_FOLDER;
  if (!run) throw new Error('These tests run by `npm test`, which makes a folder for them.');
  const folder = path.join(run, createHash('sha256').update(key).digest('hex').slice(0, 16));
  if (existsSync(folder)) return folder;
  const partial = mkdtempSync(`${folder}-`);
  fill(partial);
  try {
    renameSync(partial, folder);
  } catch (error) {
    if (!existsSync(folder)) throw error;
    rmSync(partial, { recursive: true });
  }
  return folder;
}
