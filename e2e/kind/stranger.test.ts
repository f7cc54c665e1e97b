import { expect, test } from '@jest/globals';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { runJob } from '@tradewind/kubernetes/job/run.ts';
import { serviceNames } from '../../test/harness/shop-processes.ts';
import { connectAsStranger, platformImage, PROBE } from './harness/stranger.ts';

const cluster = resolveCluster('kind', process.env);
const { namespace } = cluster;
const SERVICES = [...serviceNames, 'console'];
const at = (name: string, ...ports: number[]) => ports.map((port) => `${name}.${namespace}.svc:${port}`);
const HTTP = 8080;
const ADMIN = 9090;
const OTLP = 4318;
const servers = [...at('postgres', 5432), ...at('rabbitmq', 5671, 15671), ...at('kafka-kafka-bootstrap', 9093)];
const traces = [...at('collector', OTLP), ...at('console-headless', OTLP)];
const everything = [...SERVICES.flatMap((name) => at(name, HTTP, ADMIN)), ...traces, ...servers];

async function fromAJobOf(cronJob: string, targets: string[]): Promise<string[]> {
  const lines: string[] = [];
  expect(await runJob(cluster, { cronJob, args: ['-e', PROBE, ...targets], onLine: (text) => lines.push(text) })).toBe(
    0,
  );
  return JSON.parse(lines.join('')) as string[];
}

test('a pod from elsewhere reaches no service and no server', async () => {
  expect(await connectAsStranger(cluster, await platformImage(cluster), everything)).toEqual([]);
});

test('who is to reach a server does, and no more', async () => {
  expect((await fromAJobOf('operator', everything)).sort()).toEqual([...at('gateway', HTTP), ...servers].sort());
  expect((await fromAJobOf('ledger', everything)).sort()).toEqual([...servers].sort());
});
