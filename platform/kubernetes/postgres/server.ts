import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { targetFlags, type Cluster } from '../kubectl.ts';
import type { PostgresCluster } from './resources.ts';

/** Starts one of PostgreSQL's client programs as the administrator of a server. */
export type Server = (program: string, args: string[]) => ChildProcessWithoutNullStreams;

/** In a server's own pod, the administrator needs no password. */
export function serverInPod(cluster: Cluster, pod: string): Server {
  const exec = [...targetFlags(cluster), 'exec', '--stdin', pod, '--container', 'postgres', '--'];
  // The process is detached, so that Ctrl-C does not cut a change in half.
  return (program, args) =>
    spawn('kubectl', [...exec, program, '--username=postgres', ...args], { detached: true, env: process.env });
}

/** @throws Error in one line if the cluster of that name does not run */
export function primaryOf(cluster: Cluster, among: PostgresCluster[], name: string): Server {
  const { primary, ready } = among.find((each) => each.name === name) ?? {};
  if (!primary || !ready)
    throw new Error(`the cluster ${name} has no running primary; if its volumes are lost, see docs/operate/backups.md`);
  return serverInPod(cluster, primary);
}

/**
 * Runs a script of psql, which quotes each of the `variables` itself, as `:'name'` or `:"name"`.
 * @returns the rows, one a line.
 * @throws Error in one line
 */
export async function runSql(
  server: Server,
  script: string,
  { database = 'postgres', ...variables }: Record<string, string> = {},
  signal?: AbortSignal,
): Promise<string> {
  const settings = Object.entries({ ...variables, ON_ERROR_STOP: '1' }).map((pair) => `--set=${pair.join('=')}`);
  const psql = server('psql', [
    '--no-psqlrc',
    '--quiet',
    '--no-align',
    '--tuples-only',
    `--dbname=${database}`,
    ...settings,
  ]);
  psql.stdin.end(`${script}\n`);
  const [rows] = await Promise.all([text(psql.stdout), untilEnded(psql, signal)]);
  return rows.trim();
}

/** Waits for a program, which `signal` ends. @throws Error with the first line in which the program names its error */
export async function untilEnded(child: ChildProcessWithoutNullStreams, signal?: AbortSignal): Promise<void> {
  // A program that has stopped reading says why by itself.
  child.stdin.on('error', () => undefined);
  try {
    const [complaint] = await Promise.all([text(child.stderr), once(child, 'close', { signal })]);
    if (child.exitCode === 0) return;
    throw new Error(
      /.*(error|fatal).*/i.exec(complaint)?.[0] ?? (complaint.trim() || 'a program of PostgreSQL was killed'),
    );
  } finally {
    child.kill();
  }
}
