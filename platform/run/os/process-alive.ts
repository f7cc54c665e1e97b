import { existsSync, readFileSync } from 'node:fs';

/** Whether a process exists and is not a zombie. */
export function isProcessAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    // Either the process has just ended, or this system has no /proc, and the check by signal 0 must do.
    return !existsSync('/proc/self/status');
  }
}
