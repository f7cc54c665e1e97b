import { setTimeout as sleep } from 'node:timers/promises';
import { decodeWrite } from '@tradewind/core/http/write-token.ts';
import { percentile } from '@tradewind/run/os/percentile.ts';
import { describeFailures, type RequestOptions } from '../../test/bed/client.ts';
import { experiment } from '../../test/bed/experiment.ts';
import { launchHosted, type Hosted } from '../../test/bed/hosted.ts';
import { installProject } from '../../test/bed/install.ts';
import { readNumber } from '../../test/bed/settings.ts';
import { withClient } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

// Measures how soon a commit is told to a caller who waits for it, and what waiting costs: docs/adr/0044-waiters-are-told.md.

const SAMPLES = readNumber('SAMPLES', 200);
const CALLERS = 200;
const COUNT_MS = 10_000;
const STREAM = { accept: 'text/event-stream' };
/** Matches the statements that go ahead of each one on the pool, in the same round trip. */
const PREFACE = /: (set transaction_isolation|select where concat)/;
const COMMITTED_AT = `
  select 1000 * extract(epoch from pg_xact_commit_timestamp(xmin))::float8 as at
  from tradewind_notes.events where stream = $1 and version = $2`;

/** The token of a write, and when a caller was told of it, in epoch milliseconds. */
type Told = { after: string; at: number };

let site: Hosted;
const tokens: string[] = [];
const pause = (meanMs: number) => sleep(meanMs * (0.5 + Math.random()));

/** Each request goes to either process, by chance. */
function asCaller(caller: number, headers = {}, signal?: AbortSignal): RequestOptions {
  return { origin: site.processes[Math.floor(2 * Math.random())]!.origin, token: tokens[caller], headers, signal };
}

async function send(caller: number, path: string, body?: object, headers = {}): Promise<Told & { id: string }> {
  const answer = await site.client.send<{ id: string; after: string }>(path, body, asCaller(caller, headers));
  if (answer.status !== 200) throw new Error(describeFailures([answer]));
  return { ...answer.body, at: Date.now() };
}

async function timeOutcomes(): Promise<Told[]> {
  const waits: Promise<Told>[] = [];
  for (; waits.length < SAMPLES; await pause(100)) waits.push(send(0, '/rests', { seconds: 1 }, { prefer: 'wait=10' }));
  return Promise.all(waits);
}

async function timeReads(): Promise<Told[]> {
  const told: Told[] = [];
  for (; told.length < SAMPLES; await pause(120)) {
    const { id, after } = await send(0, '/notes', {});
    told.push({ after, at: (await send(0, `/notes/${id}?after=${after}`)).at });
  }
  return told;
}

async function timeStreams(): Promise<Told[]> {
  const told: Told[] = [];
  while (told.length < SAMPLES) {
    const { id, after } = await send(0, '/notes', {});
    const { body } = await site.client.open(`/notes/${id}?after=${after}`, undefined, asCaller(0, STREAM));
    const events = body[Symbol.asyncIterator]();
    for (let seconds = 1; seconds <= 10; seconds += 1) {
      await pause(200);
      const writing = send(0, '/notes', { noteId: id, seconds });
      for (let text = ''; !text.includes(`"seconds":${seconds}`);)
        text += Buffer.from((await events.next()).value as Uint8Array).toString();
      told.push({ at: Date.now(), after: (await writing).after });
    }
    await events.return?.();
  }
  return told;
}

async function reportDelays(what: string, told: Told[]): Promise<void> {
  const delays: number[] = [];
  await withClient(site.postgres.url, async (client) => {
    for (const { after, at } of told) {
      const { stream, version } = decodeWrite(after) ?? {};
      delays.push(at - ((await client.query<{ at: number }>(COMMITTED_AT, [stream, version])).rows[0]?.at ?? NaN));
    }
  });
  const [p50, p90, p99] = [0.5, 0.9, 0.99].map((share) => percentile(delays, share).toFixed(0));
  console.log(`from the commit to ${what}: p50 ${p50} ms, p90 ${p90} ms, p99 ${p99} ms`);
}

/** Counts the statements of both processes while each caller repeats a request that waits in vain. */
async function reportCost(what: string, wait: (caller: number, signal: AbortSignal) => Promise<unknown>) {
  const over = new AbortController();
  const waitAgain = async (_: string, caller: number) => {
    await sleep(10 * caller);
    while (!over.signal.aborted) await wait(caller, over.signal);
  };
  const callers = Promise.allSettled(tokens.map(waitAgain));
  await sleep(6_000);
  const statements = (await site.postgres.listStatements(() => sleep(COUNT_MS))).filter((each) => !PREFACE.test(each));
  over.abort();
  await callers;
  console.log(`${what}: ${((1_000 * statements.length) / COUNT_MS).toFixed(1)} statements a second`);
}

await experiment(async (bed) => {
  const project = await installProject(bed, { system: new URL('../notes/tenants.ts', import.meta.url) });
  site = await launchHosted(project);
  const { client, provider } = site;
  for (let at = 0; at < CALLERS; at += 1)
    tokens.push(await provider.issue({ customer: `c${at}`, tenant: `t${at % 10}` }));
  const notes = await Promise.all(tokens.map((_, caller) => send(caller, '/notes', {})));
  const pathOf = (caller: number) => `/notes/${notes[caller]?.id}`;
  const neverOf = (caller: number) => `${pathOf(caller)}?after=${notes[caller]?.after.replace('.1.', '.9.')}`;
  await waitUntil('the view is built', async () => (await client.send(pathOf(0), undefined, asCaller(0))).ok);
  await reportDelays('an outcome', await timeOutcomes());
  await reportDelays('a read with `after`', await timeReads());
  await reportDelays('an event of a stream', await timeStreams());
  await reportCost('nobody waits', () => Promise.reject(new Error('This caller sends nothing.')));
  await reportCost(`${CALLERS} streams`, (caller, signal) =>
    client.send(pathOf(caller), undefined, asCaller(caller, STREAM, signal)),
  );
  await reportCost(`${CALLERS} reads`, (caller, signal) =>
    client.send(neverOf(caller), undefined, asCaller(caller, {}, signal)),
  );
  await reportCost(`${CALLERS} outcomes`, (caller, signal) =>
    client.send('/rests', { seconds: 86_400 }, asCaller(caller, { prefer: 'wait=30' }, signal)),
  );
});
