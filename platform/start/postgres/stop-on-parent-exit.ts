import { spawn, type ChildProcess } from 'node:child_process';

/**
 * A watchdog script that stops PostgreSQL with SIGINT once its standard input closes, which happens however this
 * process ends.
 */
const WATCH_PARENT_SCRIPT = 'trap "" INT TERM HUP; read -r _; kill -INT "$0"';

/** Ensures that the server is stopped when this process dies, even by kill -9. */
export function stopOnParentExit(server: ChildProcess): void {
  const warden = spawn('/bin/sh', ['-c', WATCH_PARENT_SCRIPT, String(server.pid)], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // Without a shell there is no watchdog, and the next start stops the orphaned server.
  warden.on('error', () => undefined);
  warden.unref();
  (warden.stdin as { unref?: () => void } | null)?.unref?.();
  server.once('exit', () => warden.kill('SIGKILL'));
}
