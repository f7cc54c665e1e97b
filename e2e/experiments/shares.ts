import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { experiment, report } from '../../test/bed/experiment.ts';
import { launchHosted, type Hosted } from '../../test/bed/hosted.ts';
import { installProject } from '../../test/bed/install.ts';
import { readNumber, readParts } from '../../test/bed/settings.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import type { Greed } from '../notes/greedy.ts';

// Measures what one caller's waits do to another tenant, at the default limits: docs/operate/gateway.md.

const ROUNDS = readNumber('ROUNDS', 3);
const WAYS = readParts(['reads', 'outcomes', 'streams', 'opening-streams', 'bodies']);
const KINDS = ['write', 'read with after', 'read', 'outcome'];
const MEASURE_MS = 12_000;
/** The greedy caller has opened all its requests by then. */
const FILL_MS = 6_000;

let site: Hosted;
/** The tokens of the modest caller and of the greedy one. */
let ada: string, eve: string;

/** Both callers go to the same process, which is the worst case. */
async function send(token: string, path: string, body?: object, headers = {}) {
  const options = { token, headers, origin: site.processes[0]!.origin };
  const answer = await site.client.send<{ id: string; after: string }>(path, body, options);
  return { ...answer.body, isOk: answer.status === 200, ms: answer.at - answer.sentAt };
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
    const workerData = { ...greed, port: site.processes[0]!.port, token: eve };
    const greedy = new Worker(new URL('../notes/greedy.ts', import.meta.url), { workerData });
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
  const says = `${failed} of ${sent} failed; medians, times those alone: ${ratios.join(', ')}`;
  report(way, { holds: failed === 0, says });
  console.log(`  the greedy caller got ${JSON.stringify(statuses)} in the last round`);
}

await experiment(async (bed) => {
  const project = await installProject(bed, { system: new URL('../notes/tenants.ts', import.meta.url) });
  site = await launchHosted(project);
  ada = await site.provider.issue({ customer: 'ada', tenant: 'north' });
  eve = await site.provider.issue({ customer: 'eve', tenant: 'south' });
  // A read with `after` is slower if the other process folds its write, so its median may jump between the two cases.
  if (process.env.ALONE) await site.processes[1]?.stop();
  const { id, after } = await send(eve, '/notes', {});
  await waitUntil('the view is built', async () => (await send(eve, `/notes/${id}`)).isOk);
  const never = `/notes/${id}?after=${after.replace('.1.', '.9.')}`;
  const stream = { accept: 'text/event-stream' };
  const greeds = {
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
  for (const way of WAYS) await measure(way, greeds[way]);
  console.log(await project.tradewind('ledger', 'check'));
});
