import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Log, LogRecord } from '../port.ts';
import { messageNumber } from './harness.ts';

/** First argument of a consumer process, as JSON, together with the options of its adapter. */
export interface ConsumerJob {
  name: string;
  group: string;
  topic: string;
  leaseMs: number;
  /** Folder with a file for each record: a sink that accepts each effect once. */
  effects: string;
  /** Whether the process suspends itself (SIGSTOP) during its first batch, like a frozen machine. */
  suspends: boolean;
}

/** The messages that a consumer process sends to its parent. */
export type ConsumerReport =
  { type: 'ready' } | { type: 'suspends'; records: number[] } | { type: 'refused'; records: number[] };

/** Consumes until it is killed. */
export async function consume(log: Log, job: ConsumerJob): Promise<void> {
  let suspends = job.suspends;
  await log.subscribe({ group: job.group, topics: [job.topic] }, async (batch) => {
    if (suspends) {
      suspends = false;
      await report({ type: 'suspends', records: batch.map(messageNumber) });
      suspend();
    }
    // Nothing is awaited between here and the commit, so a process that was suspended learns that it has lost its
    // partition only when the commit is refused.
    const refused = batch.filter((record) => !takesEffect(record, job));
    if (refused.length > 0) void report({ type: 'refused', records: refused.map(messageNumber) });
  });
  await report({ type: 'ready' });
}

function report(said: ConsumerReport): Promise<void> {
  return new Promise((resolve) => {
    if (process.send) process.send(said, () => resolve());
    else resolve();
  });
}

function takesEffect(record: LogRecord, { effects, name }: ConsumerJob): boolean {
  try {
    writeFileSync(path.join(effects, String(messageNumber(record))), name, { flag: 'wx' });
    return true;
  } catch {
    return false;
  }
}

/** Suspends this process, and returns when it runs again. It spins until the signal arrives. */
function suspend(): void {
  let last = Date.now();
  process.kill(process.pid, 'SIGSTOP');
  for (let now = last; now - last < 500; now = Date.now()) last = now;
}
