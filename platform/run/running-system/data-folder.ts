import { existsSync, linkSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { findStartTime } from '@tradewind/chassis/system/start-time.ts';
import { writeFileAtomically } from '../os/atomic-write.ts';
import { errorReason } from '../os/error-text.ts';
import { keepFromGit } from '../os/keep-from-git.ts';
import { isProcessAlive } from '../os/process-alive.ts';
import type { Announcement } from './connection-info.ts';

const ANNOUNCEMENT = 'platform.json';
const LOCK = 'platform.lock';
/** A file that records which folder the lock was taken on, so that a copied lock is not honoured. */
const LOCKED_FOLDER = 'platform.lock.folder';
/** The file in a data folder that names the system whose data it holds. */
const MARK = 'system-name';
/** The system assumed for a folder without that file: releases up to 0.2.0 wrote none, and ran only the shop. */
const UNMARKED_SYSTEM = 'tradewind-shop';
/** Entries that show that a folder holds data. Each topology writes one of them before it stores anything. */
const SIGNS_OF_DATA = ['postgres', 'compose', 'issuer-key.json'];

/** A data folder held by this process until it ends. */
export interface DataFolderLock {
  /** The absolute path of the data folder. */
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
  const lock = path.join(folder, LOCK);
  const mine = path.join(folder, `platform.lock.${process.pid}`);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o755 });
    keepFromGit(folder);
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
  const announced = path.join(folder, ANNOUNCEMENT);
  rmSync(announced, { force: true });
  writeFileAtomically(path.join(folder, LOCKED_FOLDER), `${encodeHolder(process.pid)}\n${identify(folder)}`, 0o644);
  writeFileAtomically(path.join(folder, MARK), `${system}\n`, 0o644);
  return {
    folder,
    announce: (platform) => writeFileAtomically(announced, `${JSON.stringify(platform, null, 2)}\n`, 0o600),
    release() {
      rmSync(announced, { force: true });
      rmSync(path.join(folder, LOCKED_FOLDER), { force: true });
      rmSync(lock, { force: true });
    },
  };
}

/** Returns the name of the system whose data the folder has; undefined if it has none. */
export function systemOf(folder: string): string | undefined {
  if (!SIGNS_OF_DATA.some((name) => existsSync(path.join(folder, name)))) return undefined;
  const mark = path.join(folder, MARK);
  return existsSync(mark) ? readFileSync(mark, 'utf8').trim() : UNMARKED_SYSTEM;
}

/**
 * Checks that a data folder belongs to this system.
 * @throws Error in one line if it has the data of another.
 */
export function assertFolderOf(folder: string, system: string): void {
  const owner = systemOf(folder) ?? system;
  if (owner !== system)
    throw new Error(
      `${folder} has the data of the system ${owner}, not of ${system}; choose another folder with DATA= or --data`,
    );
}

/**
 * Reads the connection details that a running platform wrote into its data folder; undefined if there are none, or
 * while they are being written, or if they came with a copy of the folder.
 * @throws Error in one line
 */
export function readAnnouncement(folder: string): Announcement | undefined {
  const file = path.join(folder, ANNOUNCEMENT);
  if (!existsSync(file) || isCopy(folder)) return undefined;
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Announcement;
  } catch (error) {
    // A platform that starts or stops may have removed the file since it was seen.
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new Error(
      `${file} cannot be read: ${errorReason(error)}; only the user who started the platform may read it`,
      {
        cause: error,
      },
    );
  }
}

/**
 * Takes the folder's lock by creating a link. That is atomic, so of two platforms that start at once, only one gets it.
 */
function acquireLock(lock: string, mine: string, folder: string): void {
  for (let attempt = 0; attempt < 3; attempt += 1) {
    try {
      linkSync(mine, lock);
      return;
    } catch {
      const holder = readLock(lock);
      if (holder && isHolderAlive(holder) && !isCopy(folder))
        throw new FolderInUse(
          `a platform (pid ${holder.pid}) is running on ${folder}${originIn(folder)}; stop it, or choose another folder with DATA= or --data`,
        );
      if (holder) removeStaleLock(lock, holder.line, `${mine}.stale`);
    }
  }
  throw new FolderInUse(`another platform is starting on ${folder}`);
}

/** Returns the message suffix ` and serves URL`, if the platform in the folder has announced its address. */
function originIn(folder: string): string {
  const gateway = readAnnouncement(folder)?.gateway;
  return gateway === undefined ? '' : ` and serves ${gateway}/console`;
}

/** Removes a dead process's lock. If the removed file turns out to be another platform's new lock, it is restored. */
function removeStaleLock(lock: string, stale: string, aside: string): void {
  try {
    renameSync(lock, aside);
    if (readFileSync(aside, 'utf8') !== stale) linkSync(aside, lock);
  } catch {
    return; // Another process removed the lock first. The next attempt sees the new state.
  } finally {
    rmSync(aside, { force: true });
  }
}

/** Whether the folder's lock was taken on another folder, of which this one is a copy. */
function isCopy(folder: string): boolean {
  const [holder, locked] = readLock(path.join(folder, LOCKED_FOLDER))?.line.split('\n') ?? [];
  return holder !== undefined && holder === readLock(path.join(folder, LOCK))?.line && locked !== identify(folder);
}

/** Identifies a folder by device and inode, which stay the same when it is renamed or reached by a link. */
function identify(folder: string): string {
  const { dev, ino } = statSync(folder, { bigint: true });
  return `${dev} ${ino}`;
}

/** Identifies a lock's holder by pid and start time, since the operating system reuses pids. */
function encodeHolder(pid: number): string {
  return `${pid} ${findStartTime(pid)}`;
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
  if (!(pid > 0 && isProcessAlive(pid))) return false;
  // Where the holder or this process cannot learn the start time, the pid alone must do.
  const now = encodeHolder(pid);
  return now === line || [now, line].includes(`${pid} `);
}

/** The name of the file with the ledger's acknowledged breaches, in a data folder and in the ConfigMap of a cluster. */
export const ACKNOWLEDGEMENTS_FILE = 'acknowledged-breaches.json';

/** The folder in a data folder that has the journals of `tradewind import`. */
export const IMPORTS_FOLDER = 'imports';
