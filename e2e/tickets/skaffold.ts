import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import type { Launched } from '@tradewind/run/os/launch.ts';
import { Bed } from '../../test/bed/bed.ts';
import { Client } from '../../test/bed/client.ts';
import { installProject } from '../../test/bed/install.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { hangPod } from '../kind/from-git/hang-pod.ts';
import { readyPodOf, untilReady } from '../kind/harness/pods.ts';
import { Buyers } from './buyers.ts';

// The script of `make e2e-skaffold`: it installs examples/tickets from the tarball, runs the real `skaffold dev` on the
// kind cluster CLUSTER, saves files, and measures when the gateway answers by the saved code. Then it replaces a pod,
// hangs one under load, and asks the ledger. VALUES names further files of values.
const DEPLOYED_WITHIN_MS = 1_200_000;
/** The time between two saves, in which the console finishes its own restart. */
const PAUSE_MS = 8_000;

const cluster = resolveCluster('kind', { CLUSTER: process.env.CLUSTER });
const bed = new Bed('skaffold');
bed.isKept = process.env.E2E_KEEP === '1';
const tickets = await installProject(bed, { example: 'tickets', env: { TOPOLOGY: 'kind', CONTEXT: cluster.context } });
const listPods = () =>
  kubectl(cluster, ['get', 'pods', '--selector', 'app.kubernetes.io/component=service', '--output', 'name']);
let skaffold: Launched | undefined;

try {
  tickets.write('deploy/small.yaml', readFileSync(new URL('../kind/from-git/values.yaml', import.meta.url), 'utf8'));
  // Traces are off, as they are in a new project.
  tickets.write('deploy/untraced.yaml', 'global: { traces: { enabled: false } }\n');
  const moreValues = [
    'deploy/chart/values-scaling.yaml',
    'deploy/small.yaml',
    'deploy/untraced.yaml',
    ...(process.env.VALUES ?? '').split(',').filter(Boolean),
  ];
  tickets.write('deploy.config.ts', `export default ${JSON.stringify({ development: { moreValues } })};\n`);
  await tickets.tradewind('cluster', 'up');
  const origin = await startSkaffold();
  const token = await tickets.tradewind('token', '--tenant', 'north', '--customer', 'olga', '--roles', 'organiser');
  const client = new Client({ origin: () => origin, token, retryForMs: 0 });
  await untilReady(cluster, 'shows', { count: 2, withinMs: 180_000 });
  const pods = await listPods();
  for (const word of ['first', 'second', 'third']) await saveRule(client, word);
  assert.deepEqual(await listRestarted(pods), ['console', 'shows']);
  await saveRoute(client);
  await saveMigration();
  const remaining = await listPods();
  assert.deepEqual(
    pods.split('\n').filter((pod) => !remaining.includes(pod)),
    [],
  );
  await replacePod(client, 'third');
  await hangUnderLoad(origin);
  await tickets.tradewind('ledger', 'check', '--wait', '60s');
  console.log('ok the ledger holds');
} finally {
  await skaffold?.stop('SIGINT');
  await bed.close();
}

async function startSkaffold(): Promise<string> {
  const started = tickets.launch(
    'skaffold',
    'dev',
    `--kube-context=${cluster.context}`,
    `--cleanup=${process.env.E2E_KEEP !== '1'}`,
  );
  skaffold = started;
  for (const stream of [started.child.stdout, started.child.stderr]) stream?.pipe(process.stderr);
  await started.waitUntil('the deployment', () => started.out.includes('Watching for changes'), DEPLOYED_WITHIN_MS);
  const [, origin = ''] = /service\/gateway .*-> (http\S+)/.exec(started.out) ?? [];
  const [, prometheus = ''] = /Prometheus is at (\S+)/.exec(started.out) ?? [];
  assert.equal((await fetch(`${prometheus}/-/ready`)).status, 200);
  return origin;
}

async function hangUnderLoad(origin: string): Promise<void> {
  const token = await tickets.tradewind('token', '--role', 'operator');
  const buyers = new Buyers(new Client({ origin: () => origin, token }));
  const stopLoad = buyers.start(0.5);
  await sleep(PAUSE_MS);
  console.log(`ok ${await hangPod(cluster, 'shows').finally(stopLoad)}`);
  const { holds, says } = await buyers.judge();
  assert.ok(holds, says);
  console.log(`ok ${says}`);
}

async function timeSave(what: string, [file, text]: [string, string], runs: () => Promise<boolean>): Promise<void> {
  await sleep(PAUSE_MS);
  assert.equal(await runs(), false, `${what} is not there before the save`);
  const savedAt = Date.now();
  tickets.write(file, text);
  await waitUntil(what, runs, { everyMs: 250 });
  console.log(`ok ${what} runs ${((Date.now() - savedAt) / 1_000).toFixed(1)} s after the save`);
}

function saveRule(client: Client, word: string): Promise<void> {
  const text = tickets
    .read('shows.ts')
    .replace(/shows\.Announced\(.*?\)/, `shows.Announced({ ...announced, title: '${word}' })`);
  return timeSave(`the ${word} rule`, ['shows.ts', text], () => answersWith(client, word));
}

async function answersWith(client: Client, word: string): Promise<boolean> {
  const show = { showId: `show-${Date.now()}`, title: 'Carmen', startsAt: '2099-05-01T19:00:00Z', price: 1 };
  return JSON.stringify((await client.send('/shows', show)).body).includes(`"${word}"`);
}

/** Replaces one of the two pods of `shows`, and expects the saved rule in each answer. */
async function replacePod(client: Client, word: string): Promise<void> {
  await kubectl(cluster, ['delete', 'pod', (await readyPodOf(cluster, 'shows')).metadata.name]);
  await untilReady(cluster, 'shows', { count: 2, withinMs: 180_000 });
  await sleep(PAUSE_MS); // The wait lets the gateway find the new pod.
  for (let answer = 1; answer <= 20; answer++)
    assert.ok(await answersWith(client, word), `answer ${answer} is not by the saved rule`);
  console.log('ok 20 of 20 answers are by the saved rule after a pod was replaced');
}

function saveRoute(client: Client): Promise<void> {
  const text = tickets.read('shows.ts').replace("get('/shows',", "get('/programme',");
  return timeSave('a new route', ['shows.ts', text], async () => (await client.send('/programme')).status === 200);
}

function saveMigration(): Promise<void> {
  const query = [
    'psql',
    '--username',
    'postgres',
    '--dbname',
    'office',
    '--command',
    'select tablename from pg_tables',
  ];
  return timeSave(
    'a new migration',
    ['migrations/900_saved.sql', 'create table saved_notes (tenant text not null);\n'],
    async () => (await kubectl(cluster, ['exec', 'postgres-0', '--', ...query])).includes('saved_notes'),
  );
}

/** Lists the workloads whose processes have restarted. @param pods their pods, one on each line */
async function listRestarted(pods: string): Promise<string[]> {
  const restarted = [];
  for (const pod of pods.split('\n'))
    if ((await kubectl(cluster, ['logs', pod])).includes('begins again, since'))
      restarted.push(pod.replace(/^pod\/|-\w+-\w+$/g, ''));
  return [...new Set(restarted)];
}
