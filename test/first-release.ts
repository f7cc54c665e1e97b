import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** The commit whose data and interfaces every later version keeps working. */
export const FIRST_RELEASE = '3664bfb';

/** Writes its files into a folder that exists. @throws Error where this copy's history does not have it */
export async function exportFirstRelease(folder: string): Promise<void> {
  const archive = path.join(folder, 'released.tar');
  await run('git', ['-C', path.join(import.meta.dirname, '..'), 'archive', '--output', archive, FIRST_RELEASE]);
  await run('tar', ['-xf', archive, '-C', folder]);
}
