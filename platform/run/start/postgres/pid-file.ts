import { readFileSync, readlinkSync, realpathSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isProcessAlive } from '../../os/process-alive.ts';
import { isServed } from './is-served.ts';

const STOP_WITHIN_MS = 20_000;

/**
 * Returns the pid in `postmaster.pid`, if that process is a server of this folder. A pid file outlives its server, so the
 * pid may be another program's by now.
 * @throws Error in one line, if that cannot be told.
 */
export async function findOrphan(folder: string): Promise<number | undefined> {
  const [first, , , port, socketFolder] = readLines(path.join(folder, 'postmaster.pid'));
  const pid = Number(first);
  if (!(pid > 0 && isProcessAlive(pid))) return undefined;
  const isOrphan =
    isServerOf(pid, folder) ?? (await isServed(folder, { port: Number(port), hasSocket: !!socketFolder }));
  return isOrphan ? pid : undefined;
}

/** Reads a file's lines; none if it does not exist, since a server that stops may remove it at any moment. */
function readLines(file: string): string[] {
  try {
    return readFileSync(file, 'utf8').split('\n');
  } catch {
    return [];
  }
}

/** Whether a process is a PostgreSQL that works in this folder. Undefined where /proc does not tell, as on macOS. */
function isServerOf(pid: number, folder: string): boolean | undefined {
  try {
    const [program = ''] = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
    return program.includes('postgres') && readlinkSync(`/proc/${pid}/cwd`) === realpathSync(folder);
  } catch {
    return undefined;
  }
}

/**
 * Frees the folder for a new server. It stops a server that an earlier run left behind, and removes a pid file whose
 * process is dead, a zombie, or no longer PostgreSQL.
 * @throws Error when an orphan does not stop.
 */
export async function stopOrphan(folder: string, say: (line: string) => void): Promise<void> {
  const pid = await findOrphan(folder);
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
