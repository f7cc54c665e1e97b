import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, closeSync, existsSync, globSync, mkdirSync, openSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PostgresClient } from '@tradewind/chassis/postgres/client.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { adoptEarlierData } from './adopt-earlier-data.ts';
import { postgresAccount, locateBinaries, type SystemAccount, type PostgresBinaries } from './binaries.ts';
import { stopOrphan } from './pid-file.ts';
import { stopOnParentExit } from './stop-on-parent-exit.ts';

const READY_WITHIN_MS = 60_000;
const LAUNCH_AGAIN_WITHIN_MS = 10_000;
const ANSWER_WITHIN_MS = 30_000;
const USER = 'tradewind';
/** Of a socket's path, in bytes, on the systems that allow least. */
const LONGEST_SOCKET_PATH = 103;

export interface PostgresServer {
  pid: number;
  port: number;
  /** Connection string of one of its databases. */
  url(database: string): string;
  /** Creates what is missing. */
  createDatabases(names: string[]): Promise<void>;
  /** Resolves, with what happened, when the server ends without having been told to. */
  crashed: Promise<string>;
  stop(): Promise<void>;
}

export interface PostgresOptions {
  /** Data folder; created and initialised when missing. */
  folder: string;
  /** 0, which is the default, picks a free one. */
  port?: number;
  settings?: Record<string, string>;
  say: (line: string) => void;
}

/** What the embedded server is run with: small, and as durable as any. */
const SERVER_SETTINGS: Record<string, string> = {
  shared_buffers: '32MB',
  max_connections: '200',
  fsync: 'on',
  synchronous_commit: 'on',
  wal_compression: 'on',
  max_wal_size: '512MB',
  checkpoint_timeout: '15min',
  jit: 'off',
  autovacuum_naptime: '15s',
  // Rows are found by key. With the default, ANALYZE reads up to 240 MB of each table whenever it has grown by a tenth.
  default_statistics_target: '10',
  log_min_messages: 'fatal',
};

/** Backends keep memory that they will need again at once (glibc; elsewhere this means nothing): a sixth of their CPU when they handle much JSON. */
const MALLOC_SETTINGS = {
  MALLOC_TOP_PAD_: '1048576',
  MALLOC_TRIM_THRESHOLD_: '33554432',
  MALLOC_MMAP_THRESHOLD_: '33554432',
};

/** Starts a server of our own on `folder`, taking the place of one that was left behind. */
export async function startPostgres(options: PostgresOptions): Promise<PostgresServer> {
  const folder = path.resolve(options.folder);
  const who = postgresAccount();
  const programs = await locateBinaries(who, options.say);
  await adoptEarlierData(folder, options.say);
  await stopOrphan(folder, options.say);
  await initialise(folder, programs, who);
  const port = options.port || (await findFreePorts(1))[0] || 0;
  const door = createEndpoint(folder, port, dataPathFor(folder, who));
  const settings = Object.entries({ ...SERVER_SETTINGS, ...door.settings, ...options.settings }).flatMap(
    ([key, value]) => ['-c', `${key}=${value}`],
  );
  const { url } = door;
  const args = ['-D', dataPathFor(folder, who), '-p', String(port), ...settings];
  const launch = () => spawnServer(programs.postgres, args, who, folder);
  const child = await launchUntilReady(launch, url('postgres'), folder);
  let stopping = false;
  const exited = once(child, 'exit');
  const died = exited.then(([code, signal]) =>
    stopping ? new Promise<string>(() => undefined) : `exit ${signal ?? code}`,
  );
  return {
    pid: child.pid ?? 0,
    port,
    url,
    crashed: died,
    createDatabases: (names) => createDatabases(url('postgres'), names),
    async stop() {
      stopping = true;
      if (child.exitCode === null && child.signalCode === null) child.kill('SIGINT');
      await exited;
    },
  };
}

/** Leads a process to the folder it was started in, also where it could not enter the folders above. */
const WORKING_FOLDER = '/proc/self/cwd';

/** The path by which PostgreSQL's own account gets at its data: the folder may lie beneath one that only root can enter. */
function dataPathFor(folder: string, who: SystemAccount | undefined): string {
  return who && existsSync(WORKING_FOLDER) ? WORKING_FOLDER : folder;
}

/**
 * How the server is reached: by a socket in its data folder, which only its own account and root can enter, and which takes
 * a fifth less CPU than loopback; by loopback where the path is too long for a socket.
 */
function createEndpoint(
  folder: string,
  port: number,
  dataPath: string,
): { settings: Record<string, string>; url: (database: string) => string } {
  if (Buffer.byteLength(path.join(folder, `.s.PGSQL.${port}.lock`)) > LONGEST_SOCKET_PATH)
    return {
      settings: { listen_addresses: '127.0.0.1', unix_socket_directories: '' },
      url: (database) => `postgres://${USER}@127.0.0.1:${port}/${database}`,
    };
  // Quoted, since it is a list: a comma in a folder's name would make two of it.
  for (const stale of globSync('.s.PGSQL.*', { cwd: folder })) rmSync(path.join(folder, stale), { force: true });
  return {
    settings: { listen_addresses: '', unix_socket_directories: `"${dataPath.replaceAll('"', '""')}"` },
    url: (database) => `postgres://${USER}@localhost:${port}/${database}?host=${encodeURIComponent(folder)}`,
  };
}

/** Made beside its place and moved there whole: one that was interrupted leaves nothing that looks like a data folder. */
async function initialise(folder: string, { initdb }: PostgresBinaries, who: SystemAccount | undefined): Promise<void> {
  if (existsSync(path.join(folder, 'PG_VERSION'))) return;
  const unfinished = `${folder}.unfinished-`;
  for (const stale of globSync(`${path.basename(unfinished)}*`, { cwd: path.dirname(folder) }))
    rmSync(path.join(path.dirname(folder), stale), { recursive: true, force: true });
  const fresh = `${unfinished}${process.pid}`;
  mkdirSync(fresh, { recursive: true });
  if (who) chownSync(fresh, who.uid, who.gid);
  const child = spawn(
    initdb,
    [
      `--pgdata=${dataPathFor(fresh, who)}`,
      '--auth=trust',
      `--username=${USER}`,
      '--encoding=UTF8',
      '--locale=C',
      '--no-sync',
    ],
    { ...who, cwd: fresh, stdio: ['ignore', 'ignore', 'pipe'] },
  );
  let complaint = '';
  child.stderr.on('data', (chunk: Buffer) => {
    complaint += chunk.toString();
  });
  const [code] = await once(child, 'close');
  if (code !== 0) throw new Error(`initdb failed on ${folder}: ${complaint.trim()}`);
  renameSync(fresh, folder);
}

/** In a process group of its own, so that Ctrl-C reaches this process only, which stops the services first and then the server. */
function spawnServer(program: string, args: string[], who: SystemAccount | undefined, folder: string): ChildProcess {
  const log = openSync(`${folder}.log`, 'a');
  const child = spawn(program, args, {
    ...who,
    cwd: folder,
    detached: true,
    stdio: ['ignore', log, log],
    env: { ...MALLOC_SETTINGS, ...process.env },
  });
  closeSync(log);
  if (child.pid !== undefined) stopOnParentExit(child);
  return child;
}

/** A killed server's last backends hold its memory for some moments: until they are gone, a new one gives up. */
async function launchUntilReady(launch: () => ChildProcess, url: string, folder: string): Promise<ChildProcess> {
  const started = Date.now();
  let child = launch();
  while (Date.now() - started < READY_WITHIN_MS) {
    if (child.exitCode !== null || child.signalCode !== null) {
      if (Date.now() - started > LAUNCH_AGAIN_WITHIN_MS)
        throw new Error(`PostgreSQL does not start on ${folder}: see ${folder}.log`);
      await sleep(300);
      child = launch();
    }
    if (await acceptsConnections(url)) return child;
    await sleep(30);
  }
  child.kill('SIGQUIT');
  throw new Error(`PostgreSQL did not answer within ${READY_WITHIN_MS / 1000} s on ${folder}`);
}

async function acceptsConnections(url: string): Promise<boolean> {
  const client = new PostgresClient({ url, queryTimeoutMs: ANSWER_WITHIN_MS });
  client.on('error', () => undefined);
  try {
    await client.connect();
    await client.end();
    return true;
  } catch {
    return false;
  }
}

async function createDatabases(url: string, names: string[]): Promise<void> {
  const client = new PostgresClient({ url, queryTimeoutMs: ANSWER_WITHIN_MS });
  await client.connect();
  try {
    const { rows } = await client.query<{ datname: string }>('select datname from pg_database');
    const there = new Set(rows.map((row) => row.datname));
    for (const name of names.filter((each) => !there.has(each)))
      await client.query(`create database ${client.escapeIdentifier(name)}`);
  } finally {
    await client.end();
  }
}
