import { execFileSync } from 'node:child_process';
import { existsSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { fallbackPath } from './binaries.ts';
import { stopOrphan } from './pid-file.ts';

/**
 * Moves PostgreSQL's data into `folder` from /var/tmp, where earlier releases kept it for root when PostgreSQL's
 * account could not enter the data folder.
 */
export async function adoptEarlierData(folder: string, say: (line: string) => void): Promise<void> {
  const earlier = fallbackPath(folder, 'data');
  if (existsSync(folder) || !existsSync(path.join(earlier, 'PG_VERSION'))) return;
  // The issuer's key was always in the data folder, so a folder without it is a new one of the same name.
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
