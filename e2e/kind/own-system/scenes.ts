import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl, kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { openPortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { PodProcess, podsOf, readyPodOf, untilReady, untilRestarted, type Pod } from '../harness/pods.ts';
import { underLoad, type Call, type LoadResult } from './guests.ts';
import type { UsersProject } from '../../harness/users-project.ts';

export interface Stage {
  cluster: Cluster;
  hotel: UsersProject;
  call: Call;
  /** Makes a further project, with Tradewind installed. */
  newProject(name: string): Promise<UsersProject>;
}

const WITHIN_MS = 120_000;

/** Each scene gets the deployed hotel, and returns what it has seen. */
export const scenes: Record<string, (stage: Stage) => Promise<string>> = {
  async 'pod-killed'({ cluster, hotel, call }) {
    const load = await underLoad(call, async () => {
      const pod = await readyPodOf(cluster, 'bookings');
      await (await PodProcess.of(pod)).signal('KILL');
      await untilRestarted(cluster, 'bookings', { pod, withinMs: WITHIN_MS });
      await untilReady(cluster, 'bookings', { count: 1, withinMs: WITHIN_MS });
    });
    return `${describeLoad(load)}; ${await checkLedger(hotel, load)}`;
  },

  async 'line-changed'({ cluster, hotel, call }) {
    const before = await podsByUid(cluster);
    hotel.write('rooms.ts', `${hotel.read('rooms.ts')}console.error('The rooms have changed.');\n`);
    const old = await readyPodOf(cluster, 'rooms');
    const load = await underLoad(call, async () => {
      const deployed = await hotel.deploy();
      // Helm returns when the new pod is ready, which is before the old one has drained.
      await kubectl(cluster, ['wait', '--for=delete', `pod/${old.metadata.name}`, '--timeout=120s']);
      return deployed;
    });
    const replaced = await replacedSince(cluster, before);
    assert.deepEqual(
      { images: load.result.images.length, replaced, failures: load.failures },
      { images: 1, replaced: ['rooms'], failures: [] },
    );
    assert.match(
      await kubectl(cluster, ['logs', (await readyPodOf(cluster, 'rooms')).metadata.name]),
      /The rooms have changed/,
    );
    return `1 image; ${before.size - 1} of ${before.size} pods keep their UID; ${describeLoad(load)}; ${await checkLedger(hotel, load)}`;
  },

  async 'own-release'({ cluster, hotel, call, newProject }) {
    const loyalty = await newProject('loyalty');
    loyalty.write('contracts.ts', hotel.read('contracts.ts'));
    loyalty.write('system.ts', readFileSync(new URL('loyalty.ts.txt', import.meta.url), 'utf8'));
    const before = await podsByUid(cluster);
    await loyalty.deploy();
    await untilAnswered(call, '/stays/b1', /"roomId":"101"/);
    assert.equal((await call('POST', '/suites', { roomId: 'suite' })).status, 202);
    await untilAnswered(call, '/sagas/opening/suite', /confirmed/);
    await untilAnswered(call, '/openapi.json', /\/suites/);
    assert.deepEqual(await replacedSince(cluster, before), []);
    await kubectl(cluster, ['delete', 'pod', 'rabbitmq-0', 'postgres-0']);
    for (const server of ['rabbitmq', 'postgres', 'loyalty'])
      await untilReady(cluster, server, { count: 1, withinMs: WITHIN_MS });
    await untilAnswered((_, path) => call('POST', path, { roomId: 'second' }), '/suites', /second/);
    await untilAnswered(call, '/sagas/opening/second', /confirmed/);
    return `loyalty reads events, sends a command and has routes, also after a restart of RabbitMQ and PostgreSQL; its deployment replaced none of ${before.size} pods; ${await checkLedger(hotel)}`;
  },

  async 'six-pods'({ cluster, hotel, call }) {
    hotel.write('deploy/values.yaml', `${hotel.read('deploy/values.yaml')}bookings: { replicas: 6 }\n`);
    assert.deepEqual((await hotel.deploy()).images, []);
    await sleep(20_000); // The wait lets the consumer group rebalance its partitions.
    const pods = await podsOf(cluster, 'bookings');
    const read = () => Promise.all(pods.map((pod) => readSagaMetrics(cluster, pod)));
    const before = await read();
    const load = await underLoad(call, () => sleep(30_000));
    const verdict = await checkLedger(hotel, load);
    const after = await read();
    const sagas = after.map((each, at) => each.sagas - (before[at]?.sagas ?? 0));
    assert.ok(sagas.length === 6 && sagas.every((count) => count > 0), `sagas by pod: ${sagas.join(', ')}`);
    return `partitions by pod: ${after.map((each) => each.partitions).join(', ')}; sagas ended: ${sagas.join(', ')}; ${describeLoad(load)}; ${verdict}`;
  },
};

function describeLoad({ requests, failures, acknowledged }: LoadResult): string {
  return `${failures.length} of ${requests} requests failed, ${acknowledged.length} bookings were accepted`;
}

async function checkLedger(hotel: UsersProject, { acknowledged } = { acknowledged: ['b1'] }): Promise<string> {
  assert.notEqual(acknowledged.length, 0);
  hotel.write('.acknowledged', acknowledged.join('\n'));
  await hotel.tradewind('ledger', 'check', '--wait', '90s', '--acknowledged', '.acknowledged');
  return 'the ledger holds';
}

/** Maps the UID of each running pod to its workload's name. Pods that are terminating or belong to Jobs are left out. */
async function podsByUid(cluster: Cluster): Promise<Map<string, string>> {
  const { items } = await kubectlJson<{ items: Pod[] }>(cluster, [
    'get',
    'pods',
    '--field-selector',
    'status.phase=Running',
  ]);
  const staying = items.filter(({ metadata }) => !metadata.deletionTimestamp && !metadata.labels['job-name']);
  return new Map(
    staying.map(({ metadata }) => [metadata.uid, metadata.labels['app.kubernetes.io/name'] ?? metadata.name]),
  );
}

async function replacedSince(cluster: Cluster, before: Map<string, string>): Promise<string[]> {
  const now = await podsByUid(cluster);
  return [...before].flatMap(([uid, name]) => (now.has(uid) ? [] : [name]));
}

export async function untilAnswered(call: Call, path: string, wanted: RegExp): Promise<void> {
  for (const end = Date.now() + WITHIN_MS; ; await sleep(500)) {
    const { status, text } = await call('GET', path);
    if (status < 300 && wanted.test(text)) return;
    assert.ok(Date.now() < end, `${path} answers ${status} ${text}`);
  }
}

/** Reads the partitions and the saga count of the saga's consumer in a pod. */
async function readSagaMetrics(cluster: Cluster, pod: Pod): Promise<{ partitions: number; sagas: number }> {
  const admin = await openPortForward(cluster, `pod/${pod.metadata.name}`, 9090);
  const metrics = await fetch(`${admin.origin}/metrics`)
    .then((answer) => answer.text())
    .finally(() => admin.close());
  const sum = (series: string) =>
    [...metrics.matchAll(new RegExp(`^${series}.* (\\S+)$`, 'gm'))].reduce(
      (total, [, value]) => total + Number(value),
      0,
    );
  return { partitions: sum('log_partitions_assigned.*"bookings.booking"'), sagas: sum('sagas_ended_total') };
}
