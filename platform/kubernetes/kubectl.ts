import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';

/** Which cluster to use; without a context, the current one. */
export interface Cluster {
  context?: string;
  namespace: string;
}

const MAX_OUTPUT_BYTES = 64_000_000;

/**
 * The defaults of kubectl that the `kuberc` in Kubernetes' manual changes, by verb. An interactive `delete` without an answer
 * deletes nothing, and ends with 0. `KUBERC=off` would also drop the user's policy for credential plugins.
 */
const OWN_DEFAULTS = new Map([
  ['delete', { flag: '--interactive', value: 'false' }],
  ['apply', { flag: '--server-side', value: 'false' }],
]);

/**
 * Runs kubectl, which must be on the PATH.
 * @param args begin with the verb.
 * @param input for its standard input.
 * @returns what it printed.
 * @throws Error in one line
 */
export function kubectl(cluster: Cluster, args: string[], input?: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(
      'kubectl',
      toArguments(cluster, args),
      { maxBuffer: MAX_OUTPUT_BYTES, env: process.env },
      (error, stdout, stderr) => {
        if (error) reject(new Error(summarizeKubectlError(error, stderr), { cause: error }));
        else resolve(stdout.trim());
      },
    );
    // A write error is ignored, since kubectl may have ended without reading its input.
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(input);
  });
}

/** Runs a kubectl command, and parses its output as JSON. */
export async function kubectlJson<Result>(cluster: Cluster, args: string[]): Promise<Result> {
  return JSON.parse(await kubectl(cluster, [...args, '-o', 'json'])) as Result;
}

/**
 * Yields the lines of a long-running kubectl command until it ends, `signal` aborts, or the caller stops reading. Its
 * exit code is not reported.
 */
export async function* kubectlLines(cluster: Cluster, args: string[], signal?: AbortSignal): AsyncGenerator<string> {
  if (signal?.aborted) return;
  const child = kubectlProcess(cluster, args);
  child.stderr?.resume();
  const ended = once(child, 'close').catch(() => undefined);
  const end = (): void => void child.kill();
  signal?.addEventListener('abort', end, { once: true });
  try {
    if (child.stdout) yield* completeLines(child.stdout);
  } finally {
    signal?.removeEventListener('abort', end);
    end();
    await ended;
  }
}

/** Yields only complete lines, and drops the partial one that a broken connection leaves. */
async function* completeLines(stream: Readable): AsyncGenerator<string> {
  let rest = '';
  for await (const text of stream.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
}

/** Starts kubectl; the caller reads its output as it comes. */
export function kubectlProcess(cluster: Cluster, args: string[]): ChildProcess {
  return spawn('kubectl', toArguments(cluster, args), { stdio: ['ignore', 'pipe', 'pipe'], env: process.env });
}

/** Adds the cluster to a command, and each default that the user's preferences must not change. */
function toArguments(cluster: Cluster, args: string[]): string[] {
  const all = [...targetFlags(cluster), ...args];
  const own = OWN_DEFAULTS.get(args[0] ?? '');
  if (!own || args.some((word) => word.split('=')[0] === own.flag)) return all;
  return [...all, `${own.flag}=${own.value}`];
}

export function targetFlags({ context, namespace }: Cluster): string[] {
  return [...(context === undefined ? [] : ['--context', context]), '--namespace', namespace];
}

/** Summarises kubectl's error in one line. */
export function summarizeKubectlError(error: { code?: unknown; message: string }, stderr: string): string {
  if (error.code === 'ENOENT') return 'this needs kubectl, and it is not on the PATH';
  const lines = stderr
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);
  return `kubectl: ${lines.findLast((line) => /error|refused|forbidden|not found/i.test(line)) ?? lines.at(-1) ?? error.message.split('\n')[0] ?? 'it failed'}`;
}
