import { randomUUID } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { waitUntil } from '../../test/wait-until.ts';
import type { ServingProcess } from '../serve/process.ts';
import { prepareProxiedSite } from '../serve/proxied-site.ts';
import { openReaders, type Reader } from './readers.ts';

// Measures event streams through NGINX, on two processes of `tradewind serve` behind PgBouncer: docs/evidence/event-streams.md.

const STREAMS = Number(process.env.STREAMS) || 2_000;
const IDLE_MS = 20_000;

// All anonymous readers have one address here.
const site = await prepareProxiedSite('notes', { EVENT_STREAMS_PER_CALLER: String(STREAMS) });
const { origin, processes, provider } = site;
const operator = await provider.issue({ operator: 'writer' });
const tokens = await Promise.all(Array.from({ length: STREAMS }, (_, n) => provider.issue({ customer: `c${n}` })));
const sum = (of: (each: ServingProcess) => number) => processes.reduce((total, each) => total + of(each), 0);
let round = 0;

/** Writes a note. @returns the time from before the request until each of these readers had the note, in ms */
async function write(reader: string, concerned: Reader[]): Promise<number[]> {
  const [own, sentAt] = [(round += 1), performance.now()];
  const answer = await fetch(`${origin}/notes`, {
    method: 'POST',
    headers: {
      authorization: `Bearer ${operator}`,
      'content-type': 'application/json',
      'idempotency-key': randomUUID(),
    },
    body: JSON.stringify({ noteId: `for-${reader}`, reader, round: own }),
  });
  if (!answer.ok) throw new Error(await answer.text());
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
  times.sort((a, b) => a - b);
  const at = (share: number) => times[Math.floor(share * (times.length - 1))]?.toFixed(0);
  console.log(`${what}, ${rounds} writes: median ${at(0.5)} ms, slowest ${at(1)} ms`);
}

async function measureIdle(what: string): Promise<void> {
  await sleep(3_000);
  const before = sum(({ cpuMs }) => cpuMs);
  await sleep(IDLE_MS);
  const share = (100 * (sum(({ cpuMs }) => cpuMs) - before)) / IDLE_MS / processes.length;
  console.log(`Idle ${what}: a process has ${share.toFixed(1)} % of a core`);
}

async function measureOwnLists(): Promise<void> {
  // The first requests load and compile code, which is no cost of a stream.
  const early = await openReaders(`${origin}/notes`, tokens.slice(0, 100));
  await write('c0', early.slice(0, 1));
  for (const each of early) each.close();
  await measureIdle('without streams');
  const [bytes, openedAt] = [sum(({ residentBytes }) => residentBytes), performance.now()];
  const readers = await openReaders(`${origin}/notes`, tokens);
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
  const readers = await openReaders(`${origin}/boards/all`, callers);
  await sleep(2_000);
  await measure(what, { rounds: 10, pauseMs: 200 }, () => write('all', readers));
  return readers;
}

async function run(): Promise<void> {
  await waitUntil('the view is built', async () => (await fetch(`${origin}/boards/all`)).ok);
  await measureOwnLists();
  for (const each of await measureOneList('One list, for different customers', tokens)) each.close();
  const readers = await measureOneList('One list, without tokens', Array<undefined>(STREAMS).fill(undefined));
  const stoppedAt = performance.now();
  const codes = await Promise.all(processes.map((each) => each.stop()));
  console.log(`SIGTERM ended the processes in ${(performance.now() - stoppedAt).toFixed(0)} ms, with ${codes.join()}`);
  await waitUntil('all streams have ended', () => readers.every(({ hasEnded }) => hasEnded));
}

site.project.write('system.ts', readFileSync(new URL('system.ts', import.meta.url), 'utf8'));
await site.run(run);
rmSync(site.folder, { recursive: true });
