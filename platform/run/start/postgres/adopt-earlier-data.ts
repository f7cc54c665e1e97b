import { execFileSync } from 'node:child_process';
import { existsSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { fallbackPath } from './binaries.ts';
import { stopOrphan } from './pid-file.ts';

/**
 * Moves PostgreSQL's data from /var/tmp into `folder`. Earlier releases kept it there when they ran as root and
 * PostgreSQL's account could not enter the data folder.
 */
export async function adoptEarlierData(folder: string, say: (line: string) => void): Promise<void> {
  const earlier = fallbackPath(folder, 'data');
  if (existsSync(folder) || !existsSync(path.join(earlier, 'PG_VERSION'))) return;
  // Every release wrote the issuer's key into the data folder. A folder without that key was created anew at the same
  // path, so the data in /var/tmp is not its own.
  if (!existsSync(path.join(path.dirname(folder), 'issuer-key.json')))
    return say(`${earlier} has the data of a data folder that is gone; remove it unless you need it`);
  await stopOrphan(earlier, say);
  say(`moving PostgreSQL's data from ${earlier} to ${folder}`);
  try {
    renameSync(earlier, folder);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    const unfinished = `${folder}.unfinished-${process.pid}`;
    execFileSync('cp', ['-a', earlier, unfinished]); // `cp -a` keeps the files' owner.
    execFileSync('sync'); // The copy is flushed to disk before it counts, and before the original is removed.
    renameSync(unfinished, folder);
    execFileSync('sync');
    rmSync(earlier, { recursive: true });
  }
  rmSync(`${earlier}.log`, { force: true });
}
