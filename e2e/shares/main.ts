import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { waitUntil } from '../../test/wait-until.ts';
import { prepareProxiedSite } from '../serve/proxied-site.ts';
import type { Greed } from './greedy.ts';

// Measures what one caller's waits do to another tenant, at the default limits: docs/operate/gateway.md.

const ROUNDS = Number(process.env.ROUNDS) || 3;
const KINDS = ['write', 'read with after', 'read', 'outcome'];
const MEASURE_MS = 12_000;
/** The greedy caller has opened all its requests by then. */
const FILL_MS = 6_000;

const site = await prepareProxiedSite('notes', {});
const [{ port = 0 } = {}] = site.processes;
const tokenOf = (customer: string, tenant: string) => site.provider.issue({ customer, tenant });
const [ada, eve] = await Promise.all([tokenOf('ada', 'north'), tokenOf('eve', 'south')]);

/** Both callers go to the same process, which is the worst case. */
async function send(token: string, path: string, body?: object, more = {}) {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json', ...more };
  const post = body && { method: 'POST', body: JSON.stringify(body) };
  const begun = performance.now();
  const answer = await fetch(`http://127.0.0.1:${port}${path}`, {
    ...post,
    headers: { ...headers, 'idempotency-key': randomUUID() },
  });
  const read = (await answer.json()) as { id: string; after: string };
  return { ...read, isOk: answer.status === 200, ms: performance.now() - begun };
}

const median = (values: number[]) => values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

/** Lets the modest caller write, read its write and wait for an outcome. @returns the median of each, and the failures */
async function visit() {
  const visits: Awaited<ReturnType<typeof send>>[][] = [];
  for (const end = performance.now() + MEASURE_MS; performance.now() < end; await sleep(100)) {
    const written = await send(ada, '/notes', {});
    const read = await send(ada, `/notes/${written.id}?after=${written.after}`);
    const again = await send(ada, `/notes/${written.id}`);
    visits.push([written, read, again, await send(ada, '/rests', {}, { prefer: 'wait=10' })]);
  }
  const medians = KINDS.map((_, at) => median(visits.map((each) => each[at]?.ms ?? NaN)));
  return { medians, sent: visits.flat().length, failed: visits.flat().filter(({ isOk }) => !isOk).length };
}

async function measure(way: string, greed: Omit<Greed, 'port' | 'token'>): Promise<void> {
  const rounds: { failed: number; sent: number; ratios: number[] }[] = [];
  let statuses: unknown;
  for (let round = 0; round < ROUNDS; round += 1) {
    const alone = await visit();
    const greedy = new Worker(new URL('greedy.ts', import.meta.url), { workerData: { ...greed, port, token: eve } });
    await sleep(FILL_MS);
    const beside = await visit();
    greedy.postMessage('report');
    [statuses] = (await once(greedy, 'message')) as unknown[];
    await greedy.terminate();
    console.log(
      `  ms alone ${alone.medians.map(Math.round).join(', ')}; beside ${beside.medians.map(Math.round).join(', ')}`,
    );
    rounds.push({ ...beside, ratios: beside.medians.map((ms, at) => ms / (alone.medians[at] ?? NaN)) });
    await sleep(3_000);
  }
  const [failed = 0, sent] = (['failed', 'sent'] as const).map((field) =>
    rounds.reduce((sum, each) => sum + each[field], 0),
  );
  const ratios = KINDS.map((name, at) => {
    const all = rounds.map((each) => each.ratios[at] ?? NaN);
    return `${name} ${median(all).toFixed(2)} [${Math.min(...all).toFixed(2)}–${Math.max(...all).toFixed(2)}]`;
  });
  console.log(`${way}: ${failed} of ${sent} failed; medians, times those alone: ${ratios.join(', ')}`);
  console.log(`  the greedy caller got ${JSON.stringify(statuses)} in the last round`);
  if (failed > 0) process.exitCode = 1;
}

async function run(): Promise<void> {
  // A read with `after` is slower if the other process folds its write, so its median may jump between the two cases.
  if (process.env.ALONE) await site.processes[1]?.stop();
  const { id, after } = await send(eve, '/notes', {});
  await waitUntil('the view is built', async () => (await send(eve, `/notes/${id}`)).isOk);
  const never = `/notes/${id}?after=${after.replace('.1.', '.9.')}`;
  const stream = { accept: 'text/event-stream' };
  const ways: Record<string, Omit<Greed, 'port' | 'token'>> = {
    reads: { count: 1_100, method: 'GET', path: never },
    outcomes: {
      count: 1_000,
      method: 'POST',
      path: '/rests',
      headers: { prefer: 'wait=30' },
      body: '{"seconds":86400}',
    },
    streams: { count: 110, method: 'GET', path: `/notes/${id}`, headers: stream },
    'opening-streams': { count: 110, method: 'GET', path: never, headers: stream },
    bodies: { count: 1_000, method: 'POST', path: '/notes', body: ' '.repeat(100_000), isUnfinished: true },
  };
  await visit();
  for (const [way, greed] of Object.entries(ways))
    if (!process.env.ONLY || process.env.ONLY.split(',').includes(way)) await measure(way, greed);
  console.log(await site.project.tradewind('ledger', 'check'));
}

site.project.write('system.ts', readFileSync(new URL('system.ts', import.meta.url), 'utf8'));
await site.run(run);
rmSync(site.folder, { recursive: true });
