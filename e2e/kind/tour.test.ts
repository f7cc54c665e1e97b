import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { kubectl, kubectlJson } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { openPortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { replicasOf } from '@tradewind/shop/tour/replicas.ts';
import {
  planQueries,
  readDataSourceIntervals,
  type DashboardModel,
  type RangeQuery,
} from '../../charts/test/grafana.ts';
import { askPrometheus, type Series } from '../../charts/test/prometheus.ts';
import { ROOT } from '../../test/skaffold/config.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { revision, rollback } from './harness/helm.ts';
import { podsOf } from './harness/pods.ts';
import { build, deploy, loadArtifacts, pipelineFor, type SkaffoldTarget } from './harness/skaffold.ts';

/**
 * These tests follow services/shop/docs/tour.md with the values that skaffold.yaml names. If a release was installed before, they
 * roll back to it at the end.
 */
const target: SkaffoldTarget = { context: 'kind-tradewind', ...resolveCluster('kind', process.env) };
const page = readFileSync(path.join(ROOT, 'services/shop/docs/tour.md'), 'utf8');
const ADDON_VALUES = new URL('../../k8s/addons/kube-prometheus-stack.yaml', import.meta.url);
const STEP_WITHIN_MS = 900_000;

let before: number | undefined;
beforeAll(async () => {
  const running = await kubectl(target, [
    'get',
    'deployment',
    'tradewind-operator',
    '--ignore-not-found',
    '-o',
    'json',
  ]);
  if (running.includes('restart/main.ts')) return; // `skaffold dev` has already installed the release.
  before = (await revision(target).catch(() => undefined))?.number;
  const config = await pipelineFor(target);
  const tags = await build(config);
  await loadArtifacts(target, tags);
  await deploy(target, config, tags);
}, 1_200_000);
afterAll(async () => {
  if (before !== undefined) await rollback(target, before);
});

/**
 * Runs the command in a section of services/shop/docs/tour.md.
 * @returns the command's output, and access to what the section's Grafana panels have shown since the command began.
 */
async function follow(heading: string) {
  const section = page.split(/^## /m).find((each) => each.startsWith(heading)) ?? '';
  const [, command = 'false'] = /^ {4}(\S.*)$/m.exec(section) ?? [];
  const started = Date.now();
  const child = spawn('sh', ['-c', command], { cwd: ROOT, stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
    process.stdout.write(text);
  });
  expect(await once(child, 'close')).toEqual([0, null]);
  const panel = async (dashboard: 'load-balancing' | 'scaling', title: string, labels: Record<string, string>) => {
    expect(section.toLowerCase()).toContain(`| ${dashboard.replace('-', ' ')} | ${title.toLowerCase()} |`);
    return seriesOf(await queryOf(dashboard, title), started, labels);
  };
  return { output, panel };
}

/** Returns the query that Grafana sends for a panel of a dashboard, as the chart has installed it. */
async function queryOf(dashboard: string, title: string): Promise<RangeQuery> {
  const { items } = await kubectlJson<{ items: { data: Record<string, string> }[] }>(target, [
    'get',
    'configmaps',
    '--selector',
    'grafana_dashboard',
  ]);
  const [, json = ''] =
    items.flatMap(({ data }) => Object.entries(data)).find(([file]) => file.endsWith(`${dashboard}.json`)) ?? [];
  const model = JSON.parse(json) as DashboardModel;
  const { Prometheus: interval = '' } = readDataSourceIntervals(ADDON_VALUES);
  return planQueries({ ...model, panels: model.panels.filter((each) => each.title === title) }, interval)[0]!;
}

/** Returns the series of a query that have these labels, from a time until now. */
async function seriesOf({ expression }: RangeQuery, since: number, labels: Record<string, string>): Promise<Series[]> {
  const prometheus = await openPortForward({ ...target, namespace: 'monitoring' }, 'prometheus-operated', 9090);
  try {
    const series = await askPrometheus(prometheus.origin, expression, (Date.now() - since) / 1_000);
    return series.filter((each) => Object.entries(labels).every(([name, value]) => each.labels[name] === value));
  } finally {
    await prometheus.close();
  }
}

const valuesOf = (series: Series[]) => series.flatMap(({ points }) => points.map(([, value]) => value));
const valuesAt = (series: Series[], address: string) =>
  valuesOf(series.filter(({ labels }) => labels.endpoint?.includes(`${address}:`)));
const customers = { service: 'customers' };

test('the operator leads, and looks after the services', async () => {
  await kubectl(target, ['wait', '--for=condition=Ready', '--timeout=120s', 'resilientservice/orders']);
  await kubectl(target, ['wait', '--for=condition=Healthy', '--timeout=120s', 'resilientservice/customers']);
  const holder = await kubectl(target, ['get', 'lease', 'tradewind-operator', '-o', 'jsonpath={.spec.holderIdentity}']);
  expect((await podsOf(target, 'tradewind-operator')).map(({ metadata }) => metadata.name)).toContain(holder);
});

test(
  'load is spread over three replicas',
  async () => {
    const { panel } = await follow('Load spread over replicas');
    const shares = await panel('load-balancing', 'Share of the traffic', customers);
    const active = await panel('load-balancing', 'Active', customers);
    const replicas = await replicasOf(target, 'customers');
    expect(replicas).toHaveLength(3);
    for (const { address } of replicas) {
      expect(valuesAt(shares, address).at(-1)).toBeGreaterThan(0.1);
      expect(valuesAt(active, address)).toContain(1);
    }
  },
  STEP_WITHIN_MS,
);

test(
  'a hung replica loses its share to a new one',
  async () => {
    const former = (await replicasOf(target, 'customers')).map(({ address }) => address);
    const { output, panel } = await follow('A replica fails');
    const [, hung = ''] = /\((\S+)\) hangs now/.exec(output) ?? [];
    const successor = (await replicasOf(target, 'customers')).find(({ address }) => !former.includes(address))!;
    const shares = await panel('load-balancing', 'Share of the traffic', customers);
    const end = Math.max(...shares.map(({ points }) => points.at(-1)![0]));
    const atEnd = shares.map((each) => ({ ...each, points: each.points.filter(([at]) => at === end) }));
    expect(Math.max(...valuesAt(shares, hung))).toBeGreaterThan(0.1);
    expect(valuesAt(atEnd, hung)[0] ?? 0).toBeLessThan(0.1);
    expect(valuesAt(atEnd, successor.address)[0]).toBeGreaterThan(0);
    expect(valuesOf(await panel('scaling', 'Pods taken out', { deployment: 'customers' }))).toContain(1);
  },
  STEP_WITHIN_MS,
);

test(
  'a burst of orders scales a service up, and down again',
  async () => {
    const { panel } = await follow('The operator scales');
    const orders = { deployment: 'orders' };
    const pods = async () => valuesOf(await panel('scaling', 'Pods', orders));
    expect(Math.max(...valuesOf(await panel('scaling', 'What waits', orders)))).toBeGreaterThan(0);
    expect(Math.max(...(await pods()))).toBeGreaterThan(1);
    await waitUntil('the panel shows one pod', async () => (await pods()).at(-1) === 1, { withinMs: 60_000 });
  },
  STEP_WITHIN_MS,
);
