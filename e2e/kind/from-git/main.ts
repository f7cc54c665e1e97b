import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensureNamespace, loadImages } from '@tradewind/deploy/rollout/cluster.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { openPortForward, type PortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { hookPhasesOf } from '../../../charts/test/argo.ts';
import { KUBERNETES, parseManifests } from '../../../charts/test/helm.ts';
import { Bed } from '../../../test/bed/bed.ts';
import { Client } from '../../../test/bed/client.ts';
import { installProject } from '../../../test/bed/install.ts';
import { Project } from '../../../test/bed/project.ts';
import { Buyers } from '../../tickets/buyers.ts';
import { untilReady } from '../harness/pods.ts';
import { removeNamespace } from '../harness/remove-namespace.ts';
import { hangPod } from './hang-pod.ts';
import { askPanels } from './panels.ts';
import { onResources, sync } from './sync.ts';
import { checkExemplars, checkUnsettledTraces, withPausingSaga } from './traces.ts';

// The script of `make e2e-from-git`. It installs examples/tickets into the kind cluster CLUSTER, from a clone that has
// only the committed files. OTHER_HELM names a second version of helm, which must render the same.
const LOAD_MS = 60_000;
const HISTOGRAMS = ['http_request_duration_seconds', 'saga_step_duration_seconds'];
const VALUES = ['chart/values-scaling.yaml', 'values.yaml', 'images.yaml', 'own-secrets.yaml'].flatMap((file) => [
  '--values',
  `deploy/${file}`,
]);

const cluster = resolveCluster('kind', { CLUSTER: process.env.CLUSTER, NAMESPACE: 'tickets' });
const bed = new Bed('from-git');
const env = { TOPOLOGY: 'kind', CONTEXT: cluster.context, NAMESPACE: cluster.namespace };
const project = await installProject(bed, { example: 'tickets', env });
const clone = new Project(bed, 'clone');
const forwards: PortForward[] = [];
const report = (seen: string) => console.log(`ok at ${Math.round(process.uptime())} s: ${seen}`);

async function commitAndClone(): Promise<void> {
  project.write('sales.ts', withPausingSaga(project.read('sales.ts')));
  project.write('.gitignore', 'node_modules\n');
  project.write('deploy/values.yaml', readFileSync(path.join(import.meta.dirname, 'values.yaml'), 'utf8'));
  project.write('deploy/own-secrets.yaml', 'global: { secrets: { existing: ["*"] } }\n');
  const built = await project.tradewind('images', '--no-push', '--json');
  await loadImages(process.env.CLUSTER ?? 'tradewind', (JSON.parse(built) as { images: string[] }).images);
  await project.run('git', 'init', '--quiet');
  await project.run('git', 'add', '.');
  await project.run(
    'git',
    '-c',
    'user.name=test',
    '-c',
    'user.email=test@example.org',
    'commit',
    '--message',
    'Tickets',
  );
  await clone.run('git', 'clone', '--quiet', '../tickets', '.');
  clone.write(
    'deploy/chart/Chart.yaml',
    clone.read('deploy/chart/Chart.yaml').replace(/^version: .*/m, '$&+0123456789ab'),
  );
}

async function install(): Promise<void> {
  const render = async (helm: string, ...more: string[]) =>
    parseManifests(
      await clone.run(
        helm,
        'template',
        '--skip-tests',
        'tickets',
        'deploy/chart',
        '--namespace',
        cluster.namespace,
        ...KUBERNETES,
        ...VALUES,
        ...more,
      ),
    );
  await ensureNamespace(cluster);
  const secrets = ['templates/secrets.yaml', 'charts/*/templates/credentials.yaml'].flatMap((file) => [
    '--show-only',
    file,
  ]);
  await onResources(cluster, ['apply'], await render('helm', '--set-json', 'global.secrets.existing=[]', ...secrets));
  const first = await render('helm', '--include-crds');
  await sync(cluster, first);
  report(`the first sync of ${first.length} resources has ended`);
  const second = await render(process.env.OTHER_HELM || 'helm', '--include-crds');
  assert.deepEqual(second, first);
  // `kubectl diff` fails if it finds a difference.
  await onResources(
    cluster,
    ['diff'],
    second.filter((each) => hookPhasesOf(each).length === 0),
  );
  report('a second rendering changes nothing');
}

async function forward(service: string, port: number, namespace = cluster.namespace): Promise<string> {
  const opened = await openPortForward({ ...cluster, namespace }, service, port);
  forwards.push(opened);
  return opened.origin;
}

async function playLoad(prometheus: string): Promise<void> {
  await untilReady(cluster, 'shows', { count: 2, withinMs: 180_000 });
  const [gateway, consoleOrigin] = [await forward('gateway', 8080), await forward('console', 8080)];
  const token = await project.tradewind('token', '--role', 'operator');
  const buyers = new Buyers(new Client({ origin: () => gateway, token }));
  const stopLoad = buyers.start(0.5);
  try {
    await sleep(LOAD_MS);
    for (const histogram of HISTOGRAMS) report(await checkExemplars(histogram, prometheus, consoleOrigin));
    report(await checkUnsettledTraces(new Client({ origin: () => gateway, token, retryForMs: 0 }), consoleOrigin));
    report(await hangPod(cluster, 'shows'));
  } finally {
    await stopLoad();
  }
  const { holds, says } = await buyers.judge();
  assert.ok(holds, says);
  report(says);
}

async function checkPanels(prometheus: string): Promise<void> {
  const answers = await askPanels(cluster, prometheus);
  writeFileSync(path.join(bed.folder, 'panels.json'), JSON.stringify(answers));
  const silent = answers.filter(({ series }) => series.length === 0);
  // No release is tried on a canary here.
  assert.deepEqual(
    silent.filter(({ expression }) => !expression.includes('canary_')),
    [],
  );
  report(`${answers.length - silent.length} of ${answers.length} queries have data, and the others are about canaries`);
}

try {
  await commitAndClone();
  await install();
  const prometheus = await forward('prometheus-operated', 9090, 'monitoring');
  await playLoad(prometheus);
  await checkPanels(prometheus);
  await project.tradewind('ledger', 'check', '--wait', '60s');
  report('the ledger holds');
} finally {
  await Promise.all(forwards.map((each) => each.close()));
  if (process.env.E2E_KEEP === '1')
    console.log(`The project and panels.json stay in ${bed.folder}, and the namespace stays too.`);
  else {
    await bed.close();
    await removeNamespace(cluster);
  }
}
