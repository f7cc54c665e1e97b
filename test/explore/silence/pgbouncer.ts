import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { sql } from '../../system-on-postgres.ts';
import { waitUntil } from '../../wait-until.ts';

export const hasPgBouncer = (): boolean => spawnSync('pgbouncer', ['--version']).status === 0;

/**
 * Starts a PgBouncer in transaction mode for one database.
 * @param url names a server on loopback TCP
 */
export async function startPgBouncer(url: string): Promise<{ url: string; stop(): Promise<void> }> {
  const through = new URL(url);
  const [port] = await findFreePorts(1);
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-pgbouncer-'));
  chmodSync(folder, 0o755);
  const lines = [
    '[databases]',
    `${through.pathname.slice(1)} = host=127.0.0.1 port=${through.port} user=${through.username}`,
    '[pgbouncer]',
    ...['listen_addr = 127.0.0.1', `listen_port = ${port}`, 'unix_socket_dir =', 'auth_type = any'],
    ...['pool_mode = transaction', 'default_pool_size = 6'],
  ];
  const file = path.join(folder, 'pgbouncer.ini');
  writeFileSync(file, `${lines.join('\n')}\n`);
  // PgBouncer refuses to run as root.
  const child = spawn('pgbouncer', ['--quiet', ...(process.getuid?.() === 0 ? ['--user', 'nobody'] : []), file], {
    stdio: 'ignore',
  });
  const exited = once(child, 'exit');
  through.port = String(port);
  await waitUntil('PgBouncer answers', () => sql(through.href, 'select').then(Boolean, () => false), {
    withinMs: 20_000,
  });
  return {
    url: through.href,
    async stop() {
      child.kill('SIGKILL');
      await exited;
      rmSync(folder, { recursive: true });
    },
  };
}
