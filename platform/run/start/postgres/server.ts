import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, closeSync, existsSync, globSync, mkdirSync, openSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PostgresClient } from '@tradewind/chassis/postgres/client.ts';
import { findFreePorts } from '../../os/ports.ts';
import { stopOnParentExit } from '../../os/stop-on-parent-exit.ts';
import { adoptEarlierData } from './adopt-earlier-data.ts';
import { postgresAccount, locateBinaries, type SystemAccount, type PostgresBinaries } from './binaries.ts';
import { USER } from './is-served.ts';
import { stopOrphan } from './pid-file.ts';

const READY_WITHIN_MS = 60_000;
const LAUNCH_AGAIN_WITHIN_MS = 10_000;
const ANSWER_WITHIN_MS = 30_000;
/** The longest path of a Unix socket, in bytes, on the most restrictive systems. */
const LONGEST_SOCKET_PATH = 103;

export interface PostgresServer {
  pid: number;
  port: number;
  /** Returns the connection string of one of the server's databases. */
  url(database: string): string;
  /** Creates the databases that do not exist. */
  createDatabases(names: string[]): Promise<void>;
  /** Resolves, with the reason, when the server ends without having been told to. */
  crashed: Promise<string>;
  stop(): Promise<void>;
}

export interface PostgresOptions {
  /** Default: those of the npm package. */
  programs?: PostgresBinaries;
  /** Data folder; created and initialised when missing. */
  folder: string;
  /** The server's port. The default, 0, picks a free one. */
  port?: number;
  settings?: Record<string, string>;
  say: (line: string) => void;
}

/** Returns `max_connections` for a number of services. Each connection costs memory, also one that is never opened. */
export function connectionsFor(services: number): number {
  return Math.max(200, 100 + 16 * services);
}

/** The settings of the embedded PostgreSQL: a small footprint, with full durability. */
const SERVER_SETTINGS: Record<string, string> = {
  shared_buffers: '32MB',
  max_connections: String(connectionsFor(0)),
  fsync: 'on',
  synchronous_commit: 'on',
  wal_compression: 'on',
  max_wal_size: '512MB',
  checkpoint_timeout: '15min',
  jit: 'off',
  autovacuum_naptime: '15s',
  // Queries find rows by key, so coarse statistics are enough. With the default, ANALYZE reads up to 240 MB of a table
  // whenever the table has grown by a tenth.
  default_statistics_target: '10',
  log_min_messages: 'fatal',
};

/**
 * glibc malloc settings that make backends keep memory they will soon need again. That saves a sixth of their CPU when
 * they handle much JSON.
 */
const MALLOC_SETTINGS = {
  MALLOC_TOP_PAD_: '1048576',
  MALLOC_TRIM_THRESHOLD_: '33554432',
  MALLOC_MMAP_THRESHOLD_: '33554432',
};

/** Starts an embedded PostgreSQL on `folder`, replacing a server that an earlier run left behind. */
export async function startPostgres(options: PostgresOptions): Promise<PostgresServer> {
  const folder = path.resolve(options.folder);
  const who = postgresAccount();
  const programs = options.programs ?? (await locateBinaries(who, options.say));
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

/** A path by which a process reaches its working directory, even if it cannot enter the folders above. */
const WORKING_FOLDER = '/proc/self/cwd';

/**
 * Returns the path by which PostgreSQL's own account gets at its data: the folder may lie beneath one that only root
 * can enter.
 */
function dataPathFor(folder: string, who: SystemAccount | undefined): string {
  return who && existsSync(WORKING_FOLDER) ? WORKING_FOLDER : folder;
}

/**
 * Chooses how the server is reached. A Unix socket in the data folder is preferred: it takes a fifth less CPU, and only
 * PostgreSQL's account and root can enter that folder. If the path is too long for a socket, loopback TCP is used.
 */
function createEndpoint(
  folder: string,
  port: number,
  dataPath: string,
): { settings: Record<string, string>; url: (database: string) => string } {
  if (Buffer.byteLength(path.join(folder, `.s.PGSQL.${port}.lock`)) > LONGEST_SOCKET_PATH)
    return {
      settings: { listen_addresses: '127.0.0.1', unix_socket_directories: '' },
      url: (database) => `postgres://${USER}@127.0.0.1:${port}/${database}?sslmode=disable`,
    };
  // The socket folder is quoted, since the setting is a list: a comma in its name would split it.
  for (const stale of globSync('.s.PGSQL.*', { cwd: folder })) rmSync(path.join(folder, stale), { force: true });
  return {
    settings: { listen_addresses: '', unix_socket_directories: `"${dataPath.replaceAll('"', '""')}"` },
    url: (database) => `postgres://${USER}@localhost:${port}/${database}?host=${encodeURIComponent(folder)}`,
  };
}

/**
 * Initialises the data in a temporary folder and then moves it, so an interrupted run leaves nothing that looks like a
 * data folder.
 */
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
      // PostgreSQL's own tables give `ilike` and `lower` all of Unicode, and no library's update can outdate an index.
      '--locale-provider=builtin',
      '--builtin-locale=C.UTF-8',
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

/**
 * Spawns the server in its own process group, so that Ctrl-C reaches only this process, which stops the services first
 * and then the server.
 */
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

/**
 * Launches the server until it is ready. A killed server's last backends hold its shared memory for a moment, and a new
 * one gives up until they are gone.
 */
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
    // A new database passes through the WAL as a whole, and compressing it there would double its cost.
    await client.query('set wal_compression = off');
    for (const name of names.filter((each) => !there.has(each)))
      await client.query(`create database ${client.escapeIdentifier(name)}`);
  } finally {
    await client.end();
  }
}
