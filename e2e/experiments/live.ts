import { setTimeout as sleep } from 'node:timers/promises';
import { percentile } from '@tradewind/run/os/percentile.ts';
import { experiment } from '../../test/bed/experiment.ts';
import { launchHosted, type Hosted } from '../../test/bed/hosted.ts';
import { installProject } from '../../test/bed/install.ts';
import type { ServingProcess } from '../../test/bed/serving-process.ts';
import { readNumber } from '../../test/bed/settings.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { openReaders, type Reader } from '../notes/readers.ts';

// Measures event streams through NGINX, on two processes of `tradewind serve` behind PgBouncer: docs/evidence/event-streams.md.

const STREAMS = readNumber('STREAMS', 2_000);
const IDLE_MS = 20_000;

let site: Hosted;
const sum = (of: (each: ServingProcess) => number) => site.processes.reduce((total, each) => total + of(each), 0);
let round = 0;

/** Writes a note. @returns the time from before the request until each of these readers had the note, in ms */
async function write(reader: string, concerned: Reader[]): Promise<number[]> {
  const [own, sentAt] = [(round += 1), performance.now()];
  await site.client.call('/notes', { noteId: `for-${reader}`, reader, round: own });
  await waitUntil('the readers have the note', () => concerned.every(({ seenAt }) => seenAt.has(own)));
  return concerned.map(({ seenAt }) => seenAt.get(own)! - sentAt);
}

async function measure(
  what: string,
  { rounds, pauseMs }: Record<'rounds' | 'pauseMs', number>,
  once: (n: number) => Promise<number[]>,
) {
  const times: number[] = [];
  for (let n = 0; n < rounds; n += 1)
    times.push(...(await sleep(pauseMs * (1 + Math.random() / 4)).then(() => once(n))));
  const at = (share: number) => percentile(times, share).toFixed(0);
  console.log(`${what}, ${rounds} writes: median ${at(0.5)} ms, slowest ${at(1)} ms`);
}

async function measureIdle(what: string): Promise<void> {
  await sleep(3_000);
  const before = sum(({ cpuMs }) => cpuMs);
  await sleep(IDLE_MS);
  const share = (100 * (sum(({ cpuMs }) => cpuMs) - before)) / IDLE_MS / site.processes.length;
  console.log(`Idle ${what}: a process has ${share.toFixed(1)} % of a core`);
}

async function measureOwnLists(tokens: string[]): Promise<void> {
  // The first requests load and compile code, which is no cost of a stream.
  const early = await openReaders(`${site.origin}/notes`, tokens.slice(0, 100));
  await write('c0', early.slice(0, 1));
  for (const each of early) each.close();
  await measureIdle('without streams');
  const [bytes, openedAt] = [sum(({ residentBytes }) => residentBytes), performance.now()];
  const readers = await openReaders(`${site.origin}/notes`, tokens);
  console.log(`${STREAMS} streams were opened in ${(performance.now() - openedAt).toFixed(0)} ms`);
  await measureIdle(`with ${STREAMS} streams`);
  const each = (sum(({ residentBytes }) => residentBytes) - bytes) / STREAMS / 1_024;
  console.log(`Resident memory of a stream: ${each.toFixed(0)} KB`);
  const toOne = (n: number) => write(`c${n % STREAMS}`, [readers[n % STREAMS]!]);
  await measure('A list for each customer, busy', { rounds: 100, pauseMs: 50 }, toOne);
  await measure('A list for each customer, after a rest', { rounds: 10, pauseMs: 3_000 }, toOne);
  for (const each of readers) each.close();
}

async function measureOneList(what: string, callers: (string | undefined)[]): Promise<Reader[]> {
  const readers = await openReaders(`${site.origin}/boards/all`, callers);
  await sleep(2_000);
  await measure(what, { rounds: 10, pauseMs: 200 }, () => write('all', readers));
  return readers;
}

await experiment(async (bed) => {
  // All anonymous readers have one address here.
  const env = { EVENT_STREAMS_PER_CALLER: String(STREAMS) };
  site = await launchHosted(await installProject(bed, { system: new URL('../notes/boards.ts', import.meta.url), env }));
  const tokens = await Promise.all(
    Array.from({ length: STREAMS }, (_, n) => site.provider.issue({ customer: `c${n}` })),
  );
  await waitUntil('the view is built', async () => (await fetch(`${site.origin}/boards/all`)).ok);
  await measureOwnLists(tokens);
  for (const each of await measureOneList('One list, for different customers', tokens)) each.close();
  const readers = await measureOneList('One list, without tokens', Array<undefined>(STREAMS).fill(undefined));
  const stoppedAt = performance.now();
  const codes = await Promise.all(site.processes.map((each) => each.stop()));
  console.log(`SIGTERM ended the processes in ${(performance.now() - stoppedAt).toFixed(0)} ms, with ${codes.join()}`);
  await waitUntil('all streams have ended', () => readers.every(({ hasEnded }) => hasEnded));
});
