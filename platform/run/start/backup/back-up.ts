import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, rmdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { errorReason } from '../../os/error-text.ts';
import { keepFromGit } from '../../os/keep-from-git.ts';
import { isProcessAlive } from '../../os/process-alive.ts';
import { lockDataFolder, readAnnouncement, systemOf } from '../../running-system/data-folder.ts';
import { KEYS_FOLDER } from '../../running-system/personal-keys.ts';
import { takeBaseBackup } from '../postgres/base-backup.ts';
import { startPostgres } from '../postgres/server.ts';
import { CONTENTS_FILE, FILES_FOLDER, KEY_FILES, summarise, type BackupSummary, type Contents } from './contents.ts';
import { FolderWriter, syncPath, type Progress } from './folder-writer.ts';

export interface BackupOptions extends Progress {
  /** The data folder, as an absolute path. */
  data: string;
  /** The folder of the backup, as an absolute path. */
  backup: string;
  say(line: string): void;
}

/**
 * Backs up the data folder of an embedded platform, which may be running. A backup that fails leaves nothing behind.
 * @throws Error in one line for a user
 */
export async function backUp(options: BackupOptions): Promise<BackupSummary> {
  const { data, backup } = options;
  const url = findRunningServer(data);
  const system = systemOf(data);
  if (system === undefined || !existsSync(path.join(data, 'postgres/PG_VERSION')))
    throw new Error(`${data} has no data of an embedded platform; name its folder with --data`);
  const isNew = await prepareFolder(backup, data);
  try {
    return summarise(await (url ? write(url, system, options) : writeStopped(system, options)));
  } catch (cause) {
    for (const name of [CONTENTS_FILE, FILES_FOLDER])
      await rm(path.join(backup, name), { recursive: true, force: true });
    if (isNew) await rmdir(backup);
    throw new Error(`no backup was made: ${errorReason(cause)}`, { cause });
  }
}

/**
 * Looks for a platform that runs on the data folder.
 * @returns the URL of one of its databases, if there is one
 */
function findRunningServer(data: string): string | undefined {
  const announced = readAnnouncement(data);
  if (!announced || !isProcessAlive(announced.pid)) return undefined;
  if (announced.topology !== 'embedded')
    throw new Error(`the platform on ${data} keeps its data in containers; only an embedded platform can be backed up`);
  return announced.databases['brokers'];
}

/**
 * Creates the backup's subfolder for files, which also makes a concurrent backup into the same folder fail.
 * @returns whether the folder `backup` had to be created too
 */
async function prepareFolder(backup: string, data: string): Promise<boolean> {
  if (`${backup}${path.sep}`.startsWith(`${data}${path.sep}`))
    throw new Error(`${backup} is in the data folder, and would be lost with it; name another folder`);
  try {
    const isNew = (await mkdir(backup, { recursive: true })) !== undefined;
    if ((await readdir(backup)).length > 0) throw new Error('it is not empty');
    await mkdir(path.join(backup, FILES_FOLDER), { mode: 0o700 });
    keepFromGit(path.join(backup, FILES_FOLDER));
    return isNew;
  } catch (cause) {
    throw new Error(`${backup} cannot take a backup: ${errorReason(cause)}; name a new or empty folder`, { cause });
  }
}

/** Backs up a stopped platform, by starting only its PostgreSQL for the duration of the backup. */
async function writeStopped(system: string, options: BackupOptions): Promise<Contents> {
  const { release } = lockDataFolder(options.data, system);
  try {
    const server = await startPostgres({ folder: path.join(options.data, 'postgres'), say: options.say });
    return await write(server.url('postgres'), system, options).finally(() => server.stop());
  } finally {
    release();
  }
}

async function write(url: string, system: string, options: BackupOptions): Promise<Contents> {
  const { data, backup } = options;
  const writer = new FolderWriter(path.join(backup, FILES_FOLDER), options);
  await writer.folder('postgres');
  const moment = await takeBaseBackup(url, path.join(data, 'postgres'), {
    expect: (bytes) => writer.expect(bytes),
    folder: (name) => writer.folder(`postgres/${name}`),
    copy: async (name, source) => void (await writer.copy(`postgres/${name}`, source)),
    write: (name, content) => writer.write(`postgres/${name}`, content),
  });
  for (const name of KEY_FILES) if (existsSync(path.join(data, name))) await writer.copy(name, path.join(data, name));
  await writer.sync();
  const { folders, files } = writer;
  const contents: Contents = { format: 1, system, takenAt: moment.toISOString(), folders, files };
  if (existsSync(path.join(data, KEYS_FOLDER))) contents.needsKeys = true;
  await writeFile(path.join(backup, CONTENTS_FILE), `${JSON.stringify(contents)}\n`, { flush: true });
  await syncPath(backup);
  return contents;
}
