import { chmodSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { stopOrphan } from '@tradewind/start/postgres/pid-file.ts';

/** Names the folder that holds all data folders of one run. */
export const SCRATCH_VARIABLE = 'TRADEWIND_COMPAT_SCRATCH';
const LOG_LINES = 8;
const LOG_WIDTH = 300;

export function createScratch(): string {
  return createFolder('/var/tmp/tradewind-compat-');
}

/** Creates a data folder, which is removed with the run's scratch folder. */
export function createDataFolder(name: string): string {
  return createFolder(path.join(currentScratch(), `${name.replaceAll(/[^\w.]/g, '')}-`));
}

/** Returns the compile cache that the programs of one run share, since most of a command's time is its start. */
export function compileCacheFolder(): string {
  return path.join(currentScratch(), 'compile-cache');
}

/** Reads the last lines of each log that a platform or a service wrote. */
export function readLogEnds(scratch: string): string[] {
  return globSync('*/{platform,output,*-process}.log', { cwd: scratch }).flatMap((file) => {
    const lines = readFileSync(path.join(scratch, file), 'utf8').split('\n').filter(Boolean).slice(-LOG_LINES);
    return lines.map((line) => `${file}: ${line.slice(0, LOG_WIDTH)}`);
  });
}

/** Stops each PostgreSQL that outlived its platform, and removes the data. */
export async function removeScratch(scratch: string): Promise<void> {
  const servers = globSync('*/postgres', { cwd: scratch }).map((folder) => path.join(scratch, folder));
  await Promise.all(servers.map((folder) => stopOrphan(folder, () => undefined)));
  rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
}

function currentScratch(): string {
  const scratch = process.env[SCRATCH_VARIABLE];
  if (!scratch) throw new Error('Run these tests by `make compat-behaviour`, which cleans up after them.');
  return scratch;
}

/** Creates a temporary folder that PostgreSQL's own user can enter. */
function createFolder(prefix: string): string {
  const folder = mkdtempSync(prefix);
  chmodSync(folder, 0o755);
  return folder;
}
