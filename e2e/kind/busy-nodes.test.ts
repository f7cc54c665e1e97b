import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, test } from '@jest/globals';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { kubectl, kubectlJson } from '@tradewind/kubernetes/kubectl.ts';
import { e2eConfig } from '../harness/config.ts';
import { workersOf } from './harness/nodes.ts';
import { podsOf } from './harness/pods.ts';
import { startWatchedWeb } from './harness/watched-web.ts';
import { WEB } from './harness/web.ts';

const REPLICAS = 4;
/**
 * The default of `silentForMs`: the time without an answer after which the Kubernetes operator takes a pod for hung.
 */
const SLOW_MS = 600;

const { short } = e2eConfig(process.env);
const BUSY_MS = short ? 30_000 : 600_000;
const platform = resolveCluster('kind', process.env);
const cluster = { ...platform, namespace: `${platform.namespace}-busy-${Date.now().toString(36)}` };

/**
 * A healthy test server. Every 5 s it has 40 ms of work, like a garbage collection, and it prints each stall of its
 * event loop.
 */
const SERVER = `
  require('node:http').createServer((_, response) => response.end('well')).listen(8080);
  setInterval(() => {
    const start = process.cpuUsage();
    for (let used = start; (used = process.cpuUsage(start)).user + used.system < 40000; );
  }, 5000);
  let last = performance.now();
  setInterval(() => {
    const now = performance.now();
    if (now - last > ${SLOW_MS} + 100) console.log(Math.round(now - last - 100));
    last = now;
  }, 100);
`;

/** A program that keeps each core busy, and ends by itself. */
const BURNER = `
  const { Worker } = require('node:worker_threads');
  for (let cores = require('node:os').availableParallelism(); cores > 0; cores -= 1)
    new Worker('for (const end = Date.now() + ${BUSY_MS}; Date.now() < end; );', { eval: true });
`;

/** Builds a pod that burns CPU. It has a CPU request, so it takes precedence over pods that have none. */
const burner = (nodeName: string, image: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: `burner-${nodeName}`, labels: { app: 'burner' } },
  spec: {
    nodeName,
    restartPolicy: 'Never',
    terminationGracePeriodSeconds: 0,
    containers: [{ name: 'burner', image, command: ['node', '-e', BURNER], resources: { requests: { cpu: '300m' } } }],
  },
});

afterAll(() => kubectl(platform, ['delete', 'namespace', cluster.namespace, '--wait=false']));

const names = async () => (await podsOf(cluster, WEB)).map(({ metadata }) => metadata.name).sort();

test(
  'while all cores are busy, healthy pods without a request of CPU are slow, and none is replaced',
  async () => {
    const container = { command: ['node', '-e', SERVER], resources: {} };
    const image = await startWatchedWeb(cluster, { platform, replicas: REPLICAS, health: {}, container });
    const before = await names();
    const since = new Date().toISOString();

    const items = (await workersOf(cluster)).map((node) => burner(node, image));
    await kubectl(cluster, ['apply', '--filename', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    await sleep(BUSY_MS);
    const ended = '--for=jsonpath={.status.phase}=Succeeded';
    await kubectl(cluster, ['wait', 'pods', '--selector', 'app=burner', ended, '--timeout=120s']);
    await kubectl(cluster, ['wait', `resilientservice/${WEB}`, '--for=condition=Healthy', '--timeout=120s']);

    expect(await names()).toEqual(before);
    const logs = await Promise.all(before.map((pod) => kubectl(cluster, ['logs', pod, `--since-time=${since}`])));
    const stalls = logs.flatMap((log) => log.split('\n').filter(Boolean).map(Number));
    const events = ['get', 'events', '--field-selector', 'involvedObject.kind=ResilientService'];
    const reasons = (await kubectlJson<{ items: { reason: string }[] }>(cluster, events)).items.map(
      (each) => each.reason,
    );
    process.stdout.write(`${stalls.length} stalls over ${SLOW_MS} ms, the longest ${Math.max(0, ...stalls)} ms\n`);
    expect(stalls).not.toEqual([]);
    expect(new Set(reasons)).toEqual(new Set(['Suspended']));
  },
  BUSY_MS + 600_000,
);
