import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import path from 'node:path';

/** CPU and memory of processes with all their descendants. CPU is split into Node and others. */
export interface ProcessTreeUsage {
  nodeCpuMs: number;
  otherCpuMs: number;
  megabytes: number;
  processes: number;
}

const TICK_MS = 10;

/** Reads /proc. Descendants that have ended count if their parent has waited for them. @param roots process ids */
export function processTreeUsage(roots: number[]): ProcessTreeUsage {
  const family = processTree(roots);
  const usage: ProcessTreeUsage = { nodeCpuMs: 0, otherCpuMs: 0, megabytes: 0, processes: family.length };
  for (const each of family) {
    const { own, endedChildren } = cpuMsOf(String(each));
    usage.otherCpuMs += endedChildren;
    if (runsNode(each)) usage.nodeCpuMs += own;
    else usage.otherCpuMs += own;
    usage.megabytes += pss(each);
  }
  return usage;
}

/** The CPU time of one thread, or of all ended children of a process. */
export interface ThreadUsage {
  /** The service that the thread's process runs, or else the process's name. */
  program: string;
  /** The thread's name, without its number in its pool. */
  thread: string;
  ms: number;
}

/** Reads the CPU time of every thread on this machine, by id, since Docker's proxies and health checks cost CPU too. */
export function cpuByThread(): Map<string, ThreadUsage> {
  const threads = new Map<string, ThreadUsage>();
  for (const pid of processTree([1])) {
    const program = nameOf(pid);
    threads.set(String(pid), { program, thread: 'ended children', ms: cpuMsOf(String(pid)).endedChildren });
    try {
      for (const task of readdirSync(`/proc/${pid}/task`).map((id) => `${pid}/task/${id}`)) {
        const thread = readFileSync(`/proc/${task}/comm`, 'utf8').replace(/[-_#\d]*\n/, '');
        threads.set(task, { program, thread, ms: cpuMsOf(task).own });
      }
    } catch {
      // The thread has ended meanwhile.
    }
  }
  return threads;
}

/**
 * Reads the CPU time of a task.
 * @param task a process or a thread, by its path below /proc
 */
function cpuMsOf(task: string): { own: number; endedChildren: number } {
  const [user = 0, system = 0, waitedUser = 0, waitedSystem = 0] = stat(task)
    .slice(11, 15)
    .map((ticks) => Number(ticks) * TICK_MS);
  return { own: user + system, endedChildren: waitedUser + waitedSystem };
}

function nameOf(pid: number): string {
  try {
    const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
    return /fleet\/main\.ts (\S+)/.exec(command)?.[1] ?? readFileSync(`/proc/${pid}/comm`, 'utf8').trim();
  } catch {
    return 'ended';
  }
}

function processTree(roots: number[]): number[] {
  const parents = new Map(
    readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name))
      .map((name) => [Number(name), Number(stat(name)[1] ?? 0)]),
  );
  return [...parents.keys()].filter((each) => descends(each, roots, parents));
}

/** Returns the fields of /proc/PID/stat after the name: state, parent, and so on. */
function stat(pid: string): string[] {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return text.slice(text.lastIndexOf(')') + 2).split(' ');
  } catch {
    return [];
  }
}

function descends(pid: number, roots: number[], parents: Map<number, number>): boolean {
  for (let at: number | undefined = pid; at; at = parents.get(at)) if (roots.includes(at)) return true;
  return false;
}

/** Whether a process runs Node. Those of other users cannot be read, and do not count. */
function runsNode(pid: number): boolean {
  try {
    return path.basename(readlinkSync(`/proc/${pid}/exe`)) === 'node';
  } catch {
    return false;
  }
}

function pss(pid: number): number {
  try {
    return Number(/^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'))?.[1] ?? 0) / 1024;
  } catch {
    return 0;
  }
}
