import { readFileSync, readlinkSync, realpathSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isProcessAlive } from '@tradewind/host/process-alive.ts';

const STOP_WITHIN_MS = 20_000;

/** Returns the pid in `postmaster.pid`, if the file exists and that process is a server of this folder. */
export function findOrphan(folder: string): number | undefined {
  const [pid, dataFolder] = readLines(path.join(folder, 'postmaster.pid'));
  const isOrphan = Number(pid) > 0 && isProcessAlive(Number(pid)) && isServerOf(Number(pid), folder, dataFolder);
  return isOrphan ? Number(pid) : undefined;
}

/** Reads a file's lines; none if it does not exist, since a server that stops may remove it at any moment. */
function readLines(file: string): string[] {
  try {
    return readFileSync(file, 'utf8').split('\n');
  } catch {
    return [];
  }
}

/**
 * Whether a pid belongs to the server of this folder, judged by its working directory. A pid file outlives its server,
 * so the pid may be another's by now.
 * @param recorded the data folder as the file has it, for systems without /proc.
 */
function isServerOf(pid: number, folder: string, recorded: string | undefined): boolean {
  try {
    const [program = ''] = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
    return program.includes('postgres') && readlinkSync(`/proc/${pid}/cwd`) === realpathSync(folder);
  } catch {
    return recorded === folder;
  }
}

/**
 * Frees the folder for a new server. It stops a server that an earlier run left behind, and removes a pid file whose
 * process is dead, a zombie, or no longer PostgreSQL.
 * @throws Error when an orphan does not stop.
 */
export async function stopOrphan(folder: string, say: (line: string) => void): Promise<void> {
  const pid = findOrphan(folder);
  if (pid !== undefined) {
    say(`stopping the PostgreSQL (pid ${pid}) that an earlier run left on ${folder}`);
    process.kill(pid, 'SIGINT');
    for (let waited = 0; isProcessAlive(pid); waited += 50) {
      if (waited >= STOP_WITHIN_MS) throw new Error(`PostgreSQL (pid ${pid}) on ${folder} does not stop`);
      if (waited === STOP_WITHIN_MS / 2) process.kill(pid, 'SIGQUIT');
      await sleep(50);
    }
  }
  rmSync(path.join(folder, 'postmaster.pid'), { force: true });
}
