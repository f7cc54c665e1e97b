import { Worker } from 'node:worker_threads';
import type { Share } from '@tradewind/chassis/share.ts';
import { progressBar, type Progress } from '@tradewind/client/progress.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import type { Finding } from '@tradewind/simulation/rehearsal/findings.ts';
import type { Rehearsal } from '@tradewind/simulation/rehearsal/rehearse.ts';
import type { SampleOptions } from '@tradewind/simulation/rehearsal/sample.ts';
import type { OldVersion } from '../old-version.ts';

export interface RehearsalSetup {
  /** The file that declares the new version. */
  file: string;
  old: OldVersion;
  /** The URL of each service's event store. Without them, the thread only lists the services that have one. */
  stores?: Record<string, string>;
  /** The most open sagas to play. */
  sagas: number;
  sample?: SampleOptions | undefined;
  /** The file that lists the differences which are meant. */
  acceptedFile?: string | undefined;
}

export type RehearsalMessage =
  | { type: 'progress'; doing: string; share?: Share | undefined }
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
  const begun = Date.now();
  // Nothing is shown before the work begins, so that a refusal is the only line.
  let doing: string | undefined;
  let share: Share | undefined;
  const show = () =>
    doing !== undefined && progress.show(`${doing}, ${Math.round((Date.now() - begun) / 1_000)} s`, share);
  const onProgress = (text: string, reached?: Share) => void (([doing, share] = [text, reached]), show());
  // A long stage sends no message, and the seconds show that the command still works.
  const ticking = setInterval(show, 1_000);
  try {
    for (const service of await runThread<string[]>(setup, onProgress)) stores[service] = await findStore(service);
    return await runThread({ ...setup, stores }, onProgress);
  } finally {
    clearInterval(ticking);
    progress.end();
  }
}

async function runThread<Result>(
  setup: RehearsalSetup,
  onProgress: (text: string, share?: Share) => void,
): Promise<Result> {
  // What the user's code prints must not mix with a result in JSON.
  const worker = new Worker(new URL('worker.ts', import.meta.url), { workerData: setup, stdout: true });
  worker.stdout.on('data', (chunk: Buffer) => process.stderr.write(chunk));
  try {
    return await new Promise((resolve, reject) => {
      worker.on('error', reject);
      worker.on('exit', (code) => reject(new Error(`the rehearsal's thread has ended with code ${code}`)));
      worker.on('message', (message: RehearsalMessage) => {
        if (message.type === 'progress') onProgress(formatProgress(message), message.share);
        else if (message.type === 'done') resolve(message.result as Result);
        else reject(new Error(message.message));
      });
    });
  } finally {
    await worker.terminate();
  }
}

function formatProgress({ doing, share }: Extract<RehearsalMessage, { type: 'progress' }>): string {
  return share ? `${doing} ${progressBar(share.done, share.of)}` : doing;
}

const count = (number: number) => number.toLocaleString('en');

export function formatRehearsal(rehearsal: Rehearsal): string {
  const { read, endings, findings, accepted, stale, sample } = rehearsal;
  const played = Object.values(endings).reduce((sum, each) => sum + each, 0);
  const ways = Object.entries(endings).map(([what, sagas]) => `${what} × ${count(sagas)}`);
  return [
    `Folded ${count(read.events)} events into ${count(read.aggregates)} aggregates and ${count(read.rows)} rows, with both versions.`,
    ...(sample ? formatSample(sample) : []),
    `Played ${count(played)} of ${count(read.openSagas)} open sagas${played > 0 ? `: ${ways.join(', ')}` : ''}.`,
    ...findings.flatMap(formatFinding),
    ...accepted.map(({ difference, reason, count: times }) => `accepted: ${difference} (× ${count(times)}): ${reason}`),
    ...stale.map(
      (each) => `stale: "${each}" is accepted, but ${sample ? 'is not in the sample' : 'does not occur: remove it'}`,
    ),
    formatVerdict(rehearsal),
  ]
    .map(escapeControls)
    .join('\n');
}

function formatSample({ percent, seed, leftOut }: NonNullable<Rehearsal['sample']>): string[] {
  return [
    `That is a sample of ${percent} % with the seed ${seed}. It has left out${leftOut.length > 0 ? ':' : ' nothing.'}`,
    ...leftOut.map(({ subject, events, of }) => `    ${subject}: ${count(events)} of ${count(of)} events`),
  ];
}

function formatVerdict({ holds, accepted, sample }: Rehearsal): string {
  if (!holds) return 'The release does not pass. Nothing was written.';
  const limits = `${sample?.leftOut.length ? ' in the sample' : ''}${accepted.length > 0 ? ', apart from what is accepted' : ''}`;
  return `Both versions give the same states, rows and endings of sagas${limits}.`;
}

function formatFinding({ level, subject, what, count: times, examples }: Finding): string[] {
  const line = `${level === 'note' ? 'note:' : '✗'} ${subject}: ${what} (× ${count(times)})`;
  return level === 'note' ? [line] : [line, ...examples.map(({ id, detail }) => `    ${id}${detail && `: ${detail}`}`)];
}
