import { randomUUID } from 'node:crypto';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { SOCKET_VARIABLE } from '@tradewind/kubernetes/job/hand-over.ts';
import { kubectlLines, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { runCommandInCluster } from '../../installation/job.ts';
import type { CommandContext } from '../../terminal.ts';

// A Job's output goes into the cluster's logs, which others read, and which drop old lines. So a Job offers an export
// on a socket in its pod, and the command reads that by `kubectl exec`.

/** A Job that has failed gets this long to say why. */
const LAST_WORDS_MS = 10_000;

/** The program that copies the socket to its output. It waits until the Job listens. */
const READER = `(function read() {
  const socket = net.connect('\\0' + process.argv[1], () => socket.pipe(process.stdout));
  socket.on('error', ({ code }) => code === 'ECONNREFUSED' && setTimeout(read, 200));
})()`;

/**
 * Runs the current command as a Job, and gives `take` the lines that it hands over.
 * @returns undefined if the Job has failed, and has said why
 */
export async function fetchFromJob<Result>(
  cluster: Cluster,
  context: CommandContext,
  take: (lines: AsyncIterable<string>) => Promise<Result>,
): Promise<Result | undefined> {
  const [name, done, started] = [`tradewind-${randomUUID()}`, new AbortController(), Promise.withResolvers<string>()];
  const signal = AbortSignal.any([done.signal, context.interrupted()]);
  let job: Promise<void> | undefined;
  let code = 0;
  async function* read() {
    const own = { ...context, interrupted: () => signal, exit: (value: number) => void (code = value) };
    job = runCommandInCluster(
      cluster,
      { cronJob: 'recover', env: { [SOCKET_VARIABLE]: name }, onStarted: started.resolve },
      own,
    ).finally(() => done.abort());
    const pod = await Promise.race([started.promise, job]);
    for await (const line of kubectlLines(cluster, ['exec', `pod/${pod}`, '--', 'node', '-e', READER, name], signal))
      yield `${line}\n`;
  }
  try {
    return await take(read());
  } catch (error) {
    await Promise.race([job, systemClock.sleep(LAST_WORDS_MS, done.signal)]);
    if (code === 0) throw error;
    return void context.exit(code);
  } finally {
    done.abort();
    await job;
  }
}
