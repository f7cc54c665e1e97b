import { fork } from 'node:child_process';
import { once } from 'node:events';
import type { Tasks } from '../port.ts';
import type { RemoteWorker, WorkerJob } from './harness.ts';
import { startLocalWorker } from './worker.ts';

/** The report that a worker process sends when it has started, and after each change. */
interface WorkerReport {
  received: string[];
  finished: number;
}

/**
 * Starts a worker in a process of its own.
 * @param script calls `runWorkerProcess`, which gets `settings` and the job.
 */
export async function forkWorker(
  script: string,
  settings: Record<string, unknown>,
  job: WorkerJob,
): Promise<RemoteWorker> {
  const child = fork(script, [JSON.stringify({ settings, job })], {
    execArgv: [],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  let report: WorkerReport = { received: [], finished: 0 };
  const exited = once(child, 'exit');
  child.on('message', (message) => {
    report = message as WorkerReport;
  });
  await Promise.race([
    once(child, 'message'),
    exited.then(([code]) => {
      throw new Error(`${script} ended with ${code}`);
    }),
  ]);
  // A test that fails does not kill its worker, which must not keep the test run from ending.
  child.unref();
  child.channel?.unref();
  return {
    received: () => report.received,
    finished: () => report.finished,
    async finish() {
      child.send('finish');
    },
    pause: () => void child.kill('SIGSTOP'),
    resume: () => void child.kill('SIGCONT'),
    async kill() {
      child.kill('SIGKILL');
      await exited;
    },
  };
}

/** The main function of a worker process, which works until it is killed or its parent has gone. */
export async function runWorkerProcess(open: (settings: Record<string, unknown>) => Promise<Tasks>): Promise<void> {
  const { settings, job } = JSON.parse(process.argv[2] ?? '{}') as {
    settings: Record<string, unknown>;
    job: WorkerJob;
  };
  const sendReport = ({ received, finished }: { received(): string[]; finished(): number }) =>
    void process.send?.({ received: received(), finished: finished() });
  process.on('disconnect', () => process.exit());
  const work = await startLocalWorker(await open(settings), job, sendReport);
  process.on('message', () => work.finish());
  sendReport(work);
}
