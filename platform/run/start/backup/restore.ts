import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { errorReason } from '../../os/error-text.ts';
import { lockDataFolder } from '../../running-system/data-folder.ts';
import { postgresAccount } from '../postgres/binaries.ts';
import { stopOrphan } from '../postgres/pid-file.ts';
import { startPostgres } from '../postgres/server.ts';
import type { BackupOptions } from './back-up.ts';
import {
  FILES_FOLDER,
  KEY_FILES,
  readContents,
  summarise,
  TRIAL_FILE,
  type BackupSummary,
  type Contents,
} from './contents.ts';
import { FolderWriter, syncPath } from './folder-writer.ts';

/** The files and folders that a restore puts into a data folder, in this order. */
const RESTORED = [...KEY_FILES, 'postgres'];

export interface RestoreOptions extends BackupOptions {
  /** Whether to restore even if the data folder already has data, which is then moved aside. Without it, the folder counts as a trial copy. */
  replace: boolean;
}

/**
 * Restores a backup into a data folder on which no platform runs. The folder's existing data stays in place until the
 * backup's checksums are verified and PostgreSQL has opened it; the old data is then moved aside, not deleted.
 * @returns in `replaced`, the folder that now has the former data.
 * @throws FolderInUse, or an Error in one line for a user
 */
export async function restore(options: RestoreOptions): Promise<BackupSummary & { replaced: string | null }> {
  const { data, backup, replace, say } = options;
  const contents = readContents(backup);
  const { release } = lockDataFolder(data, contents.system);
  const staged = path.join(data, 'restore.unfinished');
  try {
    const present = RESTORED.filter((name) => existsSync(path.join(data, name)));
    if (present.length > 0 && !replace)
      throw new Error(`${data} has data already; name a new folder with --data, or set that data aside with --replace`);
    await rm(staged, { recursive: true, force: true });
    await mkdir(staged);
    await copyChecked(contents, staged, options);
    await recover(path.join(staged, 'postgres'), say);
    await stopOrphan(path.join(data, 'postgres'), say);
    options.signal?.throwIfAborted();
    // The marker comes first, so that no crash leaves a copy without it.
    await (replace ? rm(path.join(data, TRIAL_FILE), { force: true }) : writeFile(path.join(data, TRIAL_FILE), ''));
    const replaced = moveIn(staged, data, present);
    await syncPath(data);
    return { ...summarise(contents), replaced };
  } finally {
    await rm(staged, { recursive: true, force: true });
    release();
  }
}

async function copyChecked(contents: Contents, staged: string, options: RestoreOptions): Promise<void> {
  const { backup } = options;
  const writer = new FolderWriter(staged, options);
  writer.expect(summarise(contents).bytes);
  for (const name of contents.folders) await writer.folder(name);
  for (const { name, sha256 } of contents.files) {
    const source = path.join(backup, FILES_FOLDER, name);
    const found = await writer.copy(name, source).catch((cause: unknown) => {
      throw new Error(`nothing was restored: ${source} cannot be copied: ${errorReason(cause)}`, { cause });
    });
    if (found !== sha256) throw new Error(`nothing was restored: ${source} is not as it was backed up`);
  }
  const account = postgresAccount();
  if (account) await writer.handOver('postgres', account);
  await writer.sync();
}

/** Has PostgreSQL replay the WAL of the backup. */
async function recover(folder: string, say: (line: string) => void): Promise<void> {
  if (!existsSync(path.join(folder, 'PG_VERSION')))
    throw new Error('nothing was restored: the backup has no databases');
  try {
    await (await startPostgres({ folder, say })).stop();
  } catch (cause) {
    const log = existsSync(`${folder}.log`) ? readFileSync(`${folder}.log`, 'utf8') : '';
    const reason = /(?:FATAL|PANIC): +(?!the database system is)(.*)/.exec(log)?.[1] ?? errorReason(cause);
    throw new Error(`nothing was restored: PostgreSQL cannot open the backup: ${reason}`, { cause });
  }
}

/**
 * Moves the restored data into the data folder.
 * @returns the folder to which the present data was moved, if there was any
 */
function moveIn(staged: string, data: string, present: string[]): string | null {
  const aside = path.join(data, `replaced-${new Date().toISOString().replaceAll(':', '-')}`);
  if (present.length > 0) mkdirSync(aside);
  for (const name of RESTORED) {
    if (present.includes(name)) renameSync(path.join(data, name), path.join(aside, name));
    if (existsSync(path.join(staged, name))) renameSync(path.join(staged, name), path.join(data, name));
  }
  return present.length > 0 ? aside : null;
}
