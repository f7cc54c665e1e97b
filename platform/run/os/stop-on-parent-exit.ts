import { spawn, type ChildProcess } from 'node:child_process';

/** A watchdog script that sends a signal once its standard input closes, which happens however this process ends. */
const WATCH_PARENT_SCRIPT = 'trap "" INT TERM HUP; read -r _; kill -s "$0" -- "$1"';

/**
 * Ensures that a server is stopped when this process dies, even by kill -9.
 * @param whom with `server`, it gets SIGINT. With `group`, the process group that it leads is killed.
 */
export function stopOnParentExit(server: ChildProcess, whom: 'server' | 'group' = 'server'): void {
  const target = whom === 'group' ? ['KILL', `-${server.pid}`] : ['INT', String(server.pid)];
  const warden = spawn('/bin/sh', ['-c', WATCH_PARENT_SCRIPT, ...target], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // Without a shell there is no watchdog, and the next start stops the orphaned server.
  warden.on('error', () => undefined);
  warden.unref();
  (warden.stdin as { unref?: () => void } | null)?.unref?.();
  server.once('exit', () => warden.kill('SIGKILL'));
}
