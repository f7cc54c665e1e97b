import { Worker } from 'node:worker_threads';
import { escapeControls } from '@tradewind/access/escape-controls.ts';
import type { Progress } from '@tradewind/client/progress.ts';
import type { Finding } from '@tradewind/simulation/rehearsal/findings.ts';
import type { Rehearsal } from '@tradewind/simulation/rehearsal/rehearse.ts';
import type { OldVersion } from '../old-version.ts';

export interface RehearsalSetup {
  /** The file that declares the new version. */
  file: string;
  old: OldVersion;
  /** The URL of each service's event store. Without them, the thread only lists the services that have one. */
  stores?: Record<string, string>;
  /** The most open sagas to play. */
  sagas: number;
}

export type RehearsalMessage =
  | { type: 'progress'; doing: string }
  | { type: 'done'; result: Rehearsal | string[] }
  | { type: 'refused'; message: string };

/**
 * Rehearses a release. The user's code runs only in threads in which it cannot connect.
 * @param findStore returns the URL of a deployed service's event store
 * @throws Error in one line
 */
export async function runRehearsal(
  setup: RehearsalSetup,
  findStore: (service: string) => Promise<string>,
  progress: Progress,
): Promise<Rehearsal> {
  const stores: Record<string, string> = {};
  for (const service of await runThread<string[]>(setup, progress)) stores[service] = await findStore(service);
  return runThread({ ...setup, stores }, progress);
}

async function runThread<Result>(setup: RehearsalSetup, progress: Progress): Promise<Result> {
  // What the user's code prints must not mix with a result in JSON.
  const worker = new Worker(new URL('worker.ts', import.meta.url), { workerData: setup, stdout: true });
  worker.stdout.on('data', (chunk: Buffer) => process.stderr.write(chunk));
  try {
    return await new Promise((resolve, reject) => {
      worker.on('error', reject);
      worker.on('exit', (code) => reject(new Error(`the rehearsal's thread has ended with code ${code}`)));
      worker.on('message', (message: RehearsalMessage) => {
        if (message.type === 'progress') progress.show(message.doing);
        else if (message.type === 'done') resolve(message.result as Result);
        else reject(new Error(message.message));
      });
    });
  } finally {
    progress.end();
    await worker.terminate();
  }
}

const count = (number: number) => number.toLocaleString('en');

export function formatRehearsal({ holds, read, endings, findings }: Rehearsal): string {
  const played = Object.values(endings).reduce((sum, each) => sum + each, 0);
  const ways = Object.entries(endings).map(([what, sagas]) => `${what} × ${count(sagas)}`);
  return [
    `Folded ${count(read.events)} events into ${count(read.aggregates)} aggregates and ${count(read.rows)} rows, with both versions.`,
    `Played ${count(played)} of ${count(read.openSagas)} open sagas${played > 0 ? `: ${ways.join(', ')}` : ''}.`,
    ...findings.flatMap(formatFinding),
    holds
      ? 'Both versions give the same states, rows and endings of sagas.'
      : 'The release does not pass. Nothing was written.',
  ]
    .map(escapeControls)
    .join('\n');
}

function formatFinding({ level, subject, what, count: times, examples }: Finding): string[] {
  const line = `${level === 'note' ? 'note:' : '✗'} ${subject}: ${what} (× ${count(times)})`;
  return level === 'note' ? [line] : [line, ...examples.map(({ id, detail }) => `    ${id}${detail && `: ${detail}`}`)];
}
