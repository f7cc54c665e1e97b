import { existsSync, linkSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomically } from '@tradewind/host/atomic-write.ts';
import { errorReason } from '@tradewind/host/error-text.ts';
import { isProcessAlive } from '@tradewind/host/process-alive.ts';
import type { Announcement } from './connection-info.ts';

const ANNOUNCEMENT = 'platform.json';
/** Has the name of the system whose data the folder keeps. */
const MARK = 'system-name';
/** The releases wrote no mark, and ran no other system. */
const UNMARKED_SYSTEM = 'tradewind-shop';
/** Each topology writes one of these before it stores anything. */
const SIGNS_OF_DATA = ['postgres', 'compose', 'issuer-key.json'];

/** A data folder held by this process until it ends. */
export interface DataFolderLock {
  /** Absolute. */
  folder: string;
  /** Tells other programs (the command line) how to reach the platform. */
  announce(platform: Announcement): void;
  release(): void;
}

/** The folder is in use; the message says by which process. */
export class FolderInUse extends Error {
  override readonly name = 'FolderInUse';
}

/**
 * Locks a data folder, creating it when missing. What a dead platform left behind is cleared.
 * @param system the name of the system that will keep its data there.
 * @throws FolderInUse while another live platform has it; Error in one line where it cannot be written to, or has the
 *   data of another system.
 */
export function lockDataFolder(wanted: string, system: string): DataFolderLock {
  const folder = path.resolve(wanted);
  assertFolderOf(folder, system);
  const lock = path.join(folder, 'platform.lock');
  const mine = path.join(folder, `platform.lock.${process.pid}`);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o755 });
    writeFileSync(mine, encodeHolder(process.pid));
  } catch (cause) {
    throw new Error(
      `the data folder ${folder} cannot be written to: ${errorReason(cause)}; choose another with DATA= or --data`,
      { cause },
    );
  }
  try {
    acquireLock(lock, mine, folder);
  } finally {
    rmSync(mine, { force: true });
  }
  writeFileAtomically(path.join(folder, MARK), `${system}\n`, 0o644);
  const announced = path.join(folder, ANNOUNCEMENT);
  rmSync(announced, { force: true });
  return {
    folder,
    announce: (platform) => writeFileAtomically(announced, `${JSON.stringify(platform, null, 2)}\n`, 0o600),
    release() {
      rmSync(announced, { force: true });
      rmSync(lock, { force: true });
    },
  };
}

/** @throws Error in one line if the folder has the data of another system. */
export function assertFolderOf(folder: string, system: string): void {
  if (!SIGNS_OF_DATA.some((name) => existsSync(path.join(folder, name)))) return;
  const mark = path.join(folder, MARK);
  const owner = existsSync(mark) ? readFileSync(mark, 'utf8').trim() : UNMARKED_SYSTEM;
  if (owner !== system)
    throw new Error(
      `${folder} has the data of the system ${owner}, not of ${system}; choose another folder with DATA= or --data`,
    );
}

/** The announcement in a data folder; undefined if there is none, or while it is being written. @throws Error in one line */
export function readAnnouncement(folder: string): Announcement | undefined {
  const file = path.join(folder, ANNOUNCEMENT);
  if (!existsSync(file)) return undefined;
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Announcement;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw new Error(`${file} cannot be read: ${errorReason(error)}; it is for the user who started the platform`, {
      cause: error,
    });
  }
}

/** Creating a link is atomic: of two platforms that start at once, one gets the lock. */
function acquireLock(lock: string, mine: string, folder: string): void {
  for (let attempt = 0; attempt < 3; attempt += 1) {
    try {
      linkSync(mine, lock);
      return;
    } catch {
      const holder = readLock(lock);
      if (holder && isHolderAlive(holder))
        throw new FolderInUse(
          `a platform (pid ${holder.pid}) is running on ${folder}${originIn(folder)}; stop it, or choose another folder with DATA= or --data`,
        );
      if (holder) removeStaleLock(lock, holder.line, `${mine}.stale`);
    }
  }
  throw new FolderInUse(`another platform is starting on ${folder}`);
}

/** ` and serves URL`, once the platform there has announced itself. */
function originIn(folder: string): string {
  const gateway = readAnnouncement(folder)?.gateway;
  return gateway === undefined ? '' : ` and serves ${gateway}/console`;
}

/** Moves a dead holder's lock away, and puts it back if another platform has replaced it meanwhile. */
function removeStaleLock(lock: string, stale: string, aside: string): void {
  try {
    renameSync(lock, aside);
    if (readFileSync(aside, 'utf8') !== stale) linkSync(aside, lock);
  } catch {
    return; // somebody else was faster; the next attempt sees what is there
  } finally {
    rmSync(aside, { force: true });
  }
}

/** Pid and start time, since the system reuses pids. */
function encodeHolder(pid: number): string {
  return `${pid} ${processStartTime(pid)}`;
}

function readLock(lock: string): { pid: number; line: string } | undefined {
  try {
    const line = readFileSync(lock, 'utf8');
    return { pid: Number(line.split(' ')[0]), line };
  } catch {
    return undefined;
  }
}

function isHolderAlive({ pid, line }: { pid: number; line: string }): boolean {
  return pid > 0 && isProcessAlive(pid) && encodeHolder(pid) === line;
}

/** Clock ticks since boot, from /proc; empty on systems without it, where the pid alone must do. */
function processStartTime(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? '';
  } catch {
    return '';
  }
}
