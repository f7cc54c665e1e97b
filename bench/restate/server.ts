import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Launched } from '@tradewind/run/os/launch.ts';
import { Pool } from 'undici';

export interface RestateConnection {
  /** The connections through which workflows and objects are called. */
  ingress: Pool;
  /** Registers the handlers that are served at `origin`. */
  register(origin: string): Promise<void>;
}

export interface RestateServer extends RestateConnection {
  pid: number;
  stop(): Promise<void>;
}

/**
 * The Restate server's settings. Each log record is flushed before it is acknowledged, which is the default. The log
 * filter silences `octocrab`, the module that checks for newer releases.
 */
const SETTINGS = {
  RESTATE_LOG_SERVER__ROCKSDB_DISABLE_WAL_FSYNC: 'false',
  RESTATE_DISABLE_TELEMETRY: 'true',
  RESTATE_LOG_FILTER: 'error,octocrab=off',
};
const NODE = 'bench';
const START_TIMEOUT_MS = 30_000;

/**
 * Starts a Restate server of one node, a child of this process, on the Unix sockets of its data folder: it takes no
 * port.
 */
export async function startRestate(folder: string): Promise<RestateServer> {
  mkdirSync(folder, { recursive: true });
  const program = fileURLToPath(
    import.meta.resolve(`@restatedev/restate-server-${process.platform}-${process.arch}/bin/restate-server`),
  );
  const launched = new Launched(
    program,
    ['--listen-mode', 'unix', '--base-dir', folder, '--node-name', NODE, '--no-logo'],
    {
      env: { ...process.env, ...SETTINGS },
    },
  );
  const { child } = launched;
  child.stderr?.pipe(process.stderr);
  const kill = () => void child.kill('SIGKILL');
  process.once('exit', kill);
  const { admin, ...connection } = connectToRestate(folder);
  const server: RestateServer = {
    ...connection,
    pid: child.pid ?? 0,
    async stop() {
      process.removeListener('exit', kill);
      await Promise.race([launched.stop(), sleep(2_000, undefined, { ref: false })]);
      await launched.stop('SIGKILL');
      await Promise.all([connection.ingress.destroy(), admin.destroy()]);
    },
  };
  await launched.waitUntil('the Restate server is ready', () => isHealthy(admin), START_TIMEOUT_MS);
  return server;
}

/** Connects to the server that runs on a data folder. */
export function connectToRestate(folder: string): RestateConnection & { admin: Pool } {
  const socket = (name: string) =>
    new Pool('http://localhost', { socketPath: path.join(folder, NODE, `${name}.sock`) });
  const admin = socket('admin');
  return {
    admin,
    ingress: socket('ingress'),
    register: async (origin) => void (await answer(admin, '/deployments', { uri: origin })),
  };
}

async function answer(pool: Pool, where: string, body: object): Promise<unknown> {
  const { statusCode, body: reply } = await pool.request({
    method: 'POST',
    path: where,
    headers: { 'content-type': 'application/json', accept: 'application/json' },
    body: JSON.stringify(body),
  });
  const text = await reply.text();
  if (statusCode >= 300) throw new Error(`Restate answered ${statusCode} to ${where}: ${text}`);
  return JSON.parse(text);
}

async function isHealthy(admin: Pool): Promise<boolean> {
  const health = await admin.request({ method: 'GET', path: '/health' }).catch(() => undefined);
  await health?.body.dump();
  return health?.statusCode === 200;
}
