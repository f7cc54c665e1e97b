import { globSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { stopOrphan } from '@tradewind/run/start/postgres/pid-file.ts';

const LOG_LINES = 8;
const LOG_WIDTH = 300;

/** Reads the last lines of each log that a platform or a service wrote. */
export function readLogEnds(scratch: string): string[] {
  return globSync('*/{platform,output,*-process}.log', { cwd: scratch }).flatMap((file) => {
    const lines = readFileSync(path.join(scratch, file), 'utf8').split('\n').filter(Boolean).slice(-LOG_LINES);
    return lines.map((line) => `${file}: ${line.slice(0, LOG_WIDTH)}`);
  });
}

/** Stops each PostgreSQL that outlived its platform, and removes the data. */
export async function removeScratch(scratch: string): Promise<void> {
  const servers = globSync('*/*postgres', { cwd: scratch }).map((folder) => path.join(scratch, folder));
  await Promise.all(servers.map((folder) => stopOrphan(folder, () => undefined)));
  rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
}
