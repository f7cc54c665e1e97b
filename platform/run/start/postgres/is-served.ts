import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import pg from 'pg';

/** The superuser of an embedded server. */
export const USER = 'tradewind';
const WITHIN_MS = 5_000;
const NO_LISTENER = ['ENOENT', 'ECONNREFUSED', 'ENOTSOCK'];

/**
 * Whether a server runs on a data folder, at the address that its pid file names. Such a server has written that file, so
 * the pid there is its own.
 * @throws Error in one line, if something listens there and does not tell.
 */
export async function isServed(
  folder: string,
  { port, hasSocket }: { port: number; hasSocket: boolean },
): Promise<boolean> {
  if (!(port > 0)) return false;
  try {
    return await (hasSocket ? acceptsAt(path.join(folder, `.s.PGSQL.${port}`)) : seesFolder(port, folder));
  } catch (cause) {
    if (NO_LISTENER.includes((cause as NodeJS.ErrnoException).code ?? '')) return false;
    throw new Error(
      `a PostgreSQL may still run on ${folder} (port ${port}: ${errorMessage(cause)}): stop it, or remove postmaster.pid there if none does`,
      { cause },
    );
  }
}

async function acceptsAt(file: string): Promise<true> {
  const socket = connect(file);
  await once(socket, 'connect');
  socket.destroy();
  return true;
}

/** Asks the server of a port for a file that only this folder has. A copy of the folder has the same pid file. */
async function seesFolder(port: number, folder: string): Promise<boolean> {
  const mark = `mark-${randomUUID()}`;
  const client = new pg.Client({
    connectionString: `postgres://${USER}@127.0.0.1:${port}/postgres?sslmode=disable`,
    connectionTimeoutMillis: WITHIN_MS,
    query_timeout: WITHIN_MS,
  });
  // A broken connection also rejects the call that is under way.
  client.on('error', () => undefined);
  try {
    await client.connect();
    writeFileSync(path.join(folder, mark), '');
    return (await client.query("select from pg_ls_dir('.') as name where name = $1", [mark])).rowCount === 1;
  } finally {
    rmSync(path.join(folder, mark), { force: true });
    await client.end();
  }
}
