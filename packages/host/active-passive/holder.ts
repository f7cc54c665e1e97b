import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { findStartTime } from '@tradewind/chassis/system/start-time.ts';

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

function isPositive(value: unknown): value is number {
  return Number.isInteger(value) && Number(value) > 0;
}
