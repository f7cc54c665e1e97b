import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { isProcessAlive } from '@tradewind/run/os/process-alive.ts';
import { FolderWriter } from '@tradewind/run/start/backup/folder-writer.ts';
import { takeBaseBackup } from '@tradewind/run/start/postgres/base-backup.ts';
import { postgresAccount } from '@tradewind/run/start/postgres/binaries.ts';
import { startPostgres, type PostgresServer } from '@tradewind/run/start/postgres/server.ts';
import { withClient, configure } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

export type Server = PostgresServer & { folder: string };

/** Starts an embedded PostgreSQL that listens on loopback. */
export async function startServer(folder: string, port: number): Promise<Server> {
  const settings = { listen_addresses: '127.0.0.1', wal_keep_size: '256MB' };
  return { ...(await startPostgres({ folder, port, settings, say: () => undefined })), folder };
}

/** Copies the primary, and starts the copy as its asynchronous standby. */
export async function startStandby(primary: Server, folder: string, port: number): Promise<Server> {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { mode: 0o700 });
  const writer = new FolderWriter(path.dirname(folder));
  const within = (name: string) => `${path.basename(folder)}/${name}`;
  writer.folders.push(path.basename(folder));
  await takeBaseBackup(primary.url('postgres'), primary.folder, {
    folder: (name) => writer.folder(within(name)),
    copy: async (name, source) => void (await writer.copy(within(name), source)),
    write: (name, content) => writer.write(within(name), content),
  });
  writeFileSync(path.join(folder, 'standby.signal'), '');
  appendFileSync(
    path.join(folder, 'postgresql.auto.conf'),
    `primary_conninfo = 'host=127.0.0.1 port=${primary.port} user=tradewind'\nsynchronous_standby_names = ''\n`,
  );
  const account = postgresAccount();
  if (account) await writer.handOver(path.basename(folder), account);
  return startServer(folder, port);
}

/** Returns once the primary acknowledges no commit that its standby lacks. */
export async function makeSynchronous(primary: Server): Promise<void> {
  await configure(primary.url('postgres'), 'synchronous_standby_names', '*');
  await waitUntil(
    'the standby to be synchronous',
    async () => (await query(primary, `select from pg_stat_replication where sync_state = 'sync'`)) === 1,
    { withinMs: 60_000 },
  );
}

/**
 * Runs a statement on a server.
 * @returns the number of rows
 */
export function query(server: Server, text: string): Promise<number | null> {
  return withClient(server.url('postgres'), async (client) => (await client.query(text)).rowCount);
}

export function kill(server: Server | undefined): void {
  if (server && isProcessAlive(server.pid)) signalAll(server, 'SIGKILL');
}

/** Sends a signal to the server and to each of its processes. */
export function signalAll({ pid }: Server, signal: NodeJS.Signals): void {
  process.kill(pid, 'SIGSTOP'); // Stopped, the server cannot start further processes.
  const processes = execFileSync('ps', ['-A', '-o', 'pid=,ppid='], { encoding: 'utf8' }).trim().split('\n');
  const children = processes.map((line) => line.trim().split(/\s+/).map(Number)).filter(([, parent]) => parent === pid);
  for (const each of [...children.flatMap(([child]) => child ?? []), pid]) process.kill(each, signal);
}
