import { randomBytes } from 'node:crypto';
import { readdir, readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { PostgresClient } from '@tradewind/chassis/postgres/client.ts';

/**
 * Receives the folders and files of a base backup. Names are relative to PostgreSQL's data folder, and a folder comes
 * before its files.
 */
export interface BackupSink {
  /** Called with an estimate of the backup's total size. */
  expect?(bytes: number): void;
  folder(name: string): Promise<void>;
  /** @throws an Error with the code `ENOENT` if `source` is gone */
  copy(name: string, source: string): Promise<void>;
  write(name: string, content: Buffer): Promise<void>;
}

/**
 * Matches folders that are backed up empty, since the server refills them when it starts. The WAL that the backup needs
 * is copied separately, as the last step.
 */
const EMPTIED = /^pg_(wal|replslot|dynshmem|notify|serial|snapshots|stat_tmp|subtrans)$/;
/** Files that belong to the running server, or that are written separately. */
const SKIPPED = /^(postmaster\.(pid|opts)|\.s\.PGSQL\..*|pgsql_tmp.*|pg_internal\.init.*|backup_label.*|pg_control)$/;
const CONTROL_FILE = 'global/pg_control';

/**
 * Copies a running server by PostgreSQL's low-level backup API, since the embedded server comes without pg_basebackup.
 * The files change while they are read; a server that starts on the copy replays the WAL, and then has all databases as
 * they were at one moment.
 * @param url of any database, as a superuser.
 * @param folder the server's data folder.
 * @returns the moment that the backup restores to.
 */
export async function takeBaseBackup(url: string, folder: string, sink: BackupSink): Promise<Date> {
  const client = new PostgresClient({ url, queryTimeoutMs: 0 });
  client.on('error', () => undefined);
  await client.connect();
  try {
    // The replication slot keeps the WAL from being recycled. The slot is temporary: like the backup mode, it ends with
    // the database session, even if this process is killed.
    const slot = `backup_${randomBytes(8).toString('hex')}`;
    await client.query('select pg_create_physical_replication_slot($1, true, true)', [slot]);
    await client.query(`select pg_backup_start('tradewind', fast => true)`);
    await copyFiles(folder, sink);
    const { rows } = await client.query<{ label: string; last: string; at: Date }>(
      'select labelfile as label, pg_walfile_name(lsn - 1) as last, clock_timestamp() as at from pg_backup_stop(false)',
    );
    const [{ label, last, at }] = rows as [(typeof rows)[number]];
    await sink.write('backup_label', Buffer.from(label));
    await copyWal(folder, sink, /\(file (\w{24})\)/.exec(label)?.[1] ?? '', last);
    await client.query('select pg_drop_replication_slot($1)', [slot]); // This fails if the slot was lost.
    return at;
  } finally {
    await client.end();
  }
}

async function copyFiles(root: string, sink: BackupSink): Promise<void> {
  const files = await listFiles(root, '', sink);
  sink.expect?.(files.reduce((sum, { size }) => sum + size, 0));
  // A file that is gone belonged to a table that was dropped, and the WAL drops it too.
  for (const { name } of files) await sink.copy(name, path.join(root, name)).catch(unlessGone);
  await sink.write(CONTROL_FILE, await readSteadily(path.join(root, CONTROL_FILE)));
}

/** Lists the files beneath a folder, and gives its folders to the sink. */
async function listFiles(root: string, folder: string, sink: BackupSink): Promise<{ name: string; size: number }[]> {
  const found: { name: string; size: number }[][] = [];
  for (const entry of (await readdir(path.join(root, folder), { withFileTypes: true }).catch(unlessGone)) ?? []) {
    const name = path.posix.join(folder, entry.name);
    if (SKIPPED.test(entry.name)) continue;
    if (EMPTIED.test(name)) await sink.folder(name);
    else if (entry.isDirectory()) found.push(await sink.folder(name).then(() => listFiles(root, name, sink)));
    else if (entry.isFile()) found.push([{ name, size: await sizeOf(path.join(root, name)) }]);
    else throw new Error(`${path.join(root, name)} is a link or a tablespace, which a backup would lack`);
  }
  return found.flat();
}

async function sizeOf(file: string): Promise<number> {
  return (await stat(file).catch(unlessGone))?.size ?? 0;
}

async function copyWal(root: string, sink: BackupSink, first: string, last: string): Promise<void> {
  const isNeeded = (name: string) => name.endsWith('.history') || (name.length === 24 && name >= first && name <= last);
  await sink.folder('pg_wal/archive_status');
  for (const name of (await readdir(path.join(root, 'pg_wal'))).filter(isNeeded))
    await sink.copy(`pg_wal/${name}`, path.join(root, 'pg_wal', name));
}

/**
 * Reads a file until two reads agree. No WAL repairs the control file, so a read that overlaps a write of the server
 * must not count.
 */
async function readSteadily(file: string): Promise<Buffer> {
  for (;;) {
    const content = await readFile(file);
    if (content.equals(await readFile(file))) return content;
  }
}

function unlessGone(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
  return undefined;
}
