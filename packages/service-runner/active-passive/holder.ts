import { execFileSync } from 'node:child_process';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';

/** The process that holds a shared port, as it describes itself in a file. */
export interface Holder {
  pid: number;
  /** When the process started, since the system reuses process ids. */
  startedAt: string;
  /** A name that is unique to this process on this machine. */
  name: string;
  /** A loopback port on which the process echoes data, to show that it does not hang. */
  pulsePort: number;
}

/** Reads the holder file; undefined if no process has held the port yet. */
export function readHolder(file: string): Holder | undefined {
  try {
    const { pid, startedAt, pulsePort } = JSON.parse(readFileSync(file, 'utf8')) as Partial<Holder>;
    if (!isPositive(pid) || !isPositive(pulsePort) || !startedAt) return undefined;
    return { pid, startedAt, name: `${pid} ${startedAt}`, pulsePort };
  } catch {
    return undefined;
  }
}

/** Records in the file that this process holds the port. */
export function writeHolder(file: string, pulsePort: number): void {
  const holder: Omit<Holder, 'name'> = { pid: process.pid, startedAt: findStartTime(process.pid), pulsePort };
  const unfinished = `${file}.${process.pid}`;
  // The old file is removed first, so that it does not name the previous holder if writing the new one fails.
  rmSync(file, { force: true });
  writeFileSync(unfinished, JSON.stringify(holder), { mode: 0o600 });
  renameSync(unfinished, file);
}

/**
 * Kills the process that holds a port, after checking that the pid is still its own.
 * @returns false if it is gone, or its pid now belongs to another process.
 */
export function killHolder({ pid, startedAt }: Holder): boolean {
  if (pid === process.pid || findStartTime(pid) !== startedAt) return false;
  try {
    return process.kill(pid, 'SIGKILL');
  } catch {
    return false;
  }
}

/**
 * Returns how long a process has been runnable without getting a CPU, in ms since its start; 0 on systems that do not
 * report it.
 */
export function readStarvedMs(pid: number): number {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')[1]) / 1e6 || 0;
  } catch {
    return 0;
  }
}

/** Returns a process's start time as the operating system writes it; empty for a process that does not exist. */
function findStartTime(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? '';
  } catch {
    return process.platform === 'linux' ? '' : askForStartTime(pid);
  }
}

/** Finds a process's start time on systems without /proc. */
function askForStartTime(pid: number): string {
  try {
    const env = { PATH: '/bin:/usr/bin', LC_ALL: 'C', TZ: 'UTC' };
    return execFileSync('ps', ['-o', 'lstart=', '-p', String(pid)], { encoding: 'utf8', env }).trim();
  } catch {
    return '';
  }
}

function isPositive(value: unknown): value is number {
  return Number.isInteger(value) && Number(value) > 0;
}
