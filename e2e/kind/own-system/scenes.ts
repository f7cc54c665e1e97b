import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { openPortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { growTopics } from '@tradewind/kubernetes/kubectl/topics.ts';
import { describeFailures, type Client } from '../../../test/bed/client.ts';
import { judgeLedger } from '../../../test/bed/experiment.ts';
import { Guests } from '../../../test/bed/guests.ts';
import { installProject } from '../../../test/bed/install.ts';
import { startLoad } from '../../../test/bed/load.ts';
import type { Project } from '../../../test/bed/project.ts';
import { readNumber } from '../../../test/bed/settings.ts';
import type { KindSystem } from '../../../test/bed/topologies/kind.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { podsByUid, podsOf, readyPodOf, replacedSince, untilReady, type Pod } from '../harness/pods.ts';
import { nodePortOrigin, patchSecret, serialOf, servesItsCertificate } from './servers.ts';

export interface Stage {
  system: KindSystem;
  cluster: Cluster;
  hotel: Project;
  /** Sends each request once. */
  client: Client;
}

type LoadResult = Awaited<ReturnType<typeof underLoad>>;

const WITHIN_MS = 120_000;
const LOAD = readNumber('LOAD', 4);
const SERVERS = ['postgres', 'rabbitmq'];

/** Each scene gets the deployed hotel, and returns what it has seen. */
export const scenes: Record<string, (stage: Stage) => Promise<string>> = {
  async 'pod-killed'({ system, hotel, client }) {
    const load = await underLoad(client, () => system.kill('bookings'));
    return `${describeLoad(load)}; ${await checkLedger(hotel, load)}`;
  },

  async 'line-changed'({ system, cluster, hotel, client }) {
    const before = await podsByUid(cluster);
    hotel.write('rooms.ts', `${hotel.read('rooms.ts')}console.error('The rooms have changed.');\n`);
    const old = await readyPodOf(cluster, 'rooms');
    const load = await underLoad(client, async () => {
      const deployed = await system.deploy();
      // Helm returns when the new pod is ready, which is before the old one has drained.
      await kubectl(cluster, ['wait', '--for=delete', `pod/${old.metadata.name}`, '--timeout=120s']);
      return deployed;
    });
    const replaced = await replacedSince(cluster, before);
    assert.deepEqual(
      { images: load.result.length, replaced, failures: load.failures },
      { images: 1, replaced: ['rooms'], failures: [] },
    );
    assert.match(
      await kubectl(cluster, ['logs', (await readyPodOf(cluster, 'rooms')).metadata.name]),
      /The rooms have changed/,
    );
    return `1 image; ${before.size - 1} of ${before.size} pods keep their UID; ${describeLoad(load)}; ${await checkLedger(hotel, load)}`;
  },

  async 'service-added'(stage) {
    const { system, cluster, hotel } = stage;
    const origin = await nodePortOrigin(cluster);
    const client = await system.connect({ retryForMs: 0, origin: () => origin });
    cpSync(new URL('spa.ts.txt', import.meta.url), hotel.path('spa.ts'));
    hotel.write('system.ts', hotel.read('system.ts').replace("'./rooms.ts'", "$&, './spa.ts'"));
    const seen = await deployUnderLoad({ ...stage, client }, ['console', 'gateway']);
    await client.call('/baths', { bathId: 'first' });
    return seen;
  },

  async 'password-changed'(stage) {
    await patchSecret(stage.cluster, 'rooms-credentials', { 'postgres-password': 'one', 'rabbitmq-password': 'two' });
    // An old pod cannot open a further connection, so a client may have to repeat a request.
    const client = await stage.system.connect();
    return `${await deployUnderLoad({ ...stage, client }, ['rooms'])}; ${client.retried.length} requests were repeated`;
  },

  async 'servers-renewed'(stage) {
    const { cluster } = stage;
    const old = await Promise.all(SERVERS.map((server) => serialOf(cluster, server)));
    for (const server of SERVERS) {
      const due = ['--overwrite', '--field-manager=helm', 'tradewind/renew-after=0'];
      await kubectl(cluster, ['annotate', 'secret', `${server}-tls`, ...due]);
      // The deployment ends only when its Job has logged in with this password.
      await patchSecret(cluster, `${server}-admin`, { password: 'three' });
    }
    return deployUnderLoad(stage, [], async () => {
      for (const [port, server] of Object.entries({ 5432: 'postgres', 5671: 'rabbitmq', 15671: 'rabbitmq' })) {
        assert.ok(!old.includes(await serialOf(cluster, server)), `${server} has no new certificate`);
        const isServed = () => servesItsCertificate(cluster, server, Number(port));
        await waitUntil(`port ${port} has the new certificate`, isServed, { withinMs: WITHIN_MS, everyMs: 3_000 });
      }
    });
  },

  async 'own-release'({ cluster, hotel, client }) {
    const system = new URL('loyalty.ts.txt', import.meta.url);
    const loyalty = await installProject(hotel.bed, { name: 'loyalty', system, env: hotel.env });
    loyalty.write('contracts.ts', hotel.read('contracts.ts'));
    const before = await podsByUid(cluster);
    await loyalty.tradewind('deploy');
    await untilAnswered(client, '/stays/b1', /"roomId":"101"/);
    assert.equal((await client.send('/suites', { roomId: 'suite' })).status, 202);
    await untilAnswered(client, '/sagas/opening/suite', /confirmed/);
    await untilAnswered(client, '/openapi.json', /\/suites/);
    assert.deepEqual(await replacedSince(cluster, before), []);
    await kubectl(cluster, ['delete', 'pod', 'rabbitmq-0', 'postgres-0']);
    for (const server of ['rabbitmq', 'postgres', 'loyalty'])
      await untilReady(cluster, server, { count: 1, withinMs: WITHIN_MS });
    await untilAnswered(client, '/suites', /second/, { roomId: 'second' });
    await untilAnswered(client, '/sagas/opening/second', /confirmed/);
    return `loyalty reads events, sends a command and has routes, also after a restart of RabbitMQ and PostgreSQL; its deployment replaced none of ${before.size} pods; ${await checkLedger(hotel)}`;
  },

  async 'partitions-rolled-back'({ cluster }) {
    const metadata = { name: 'raised', labels: { 'strimzi.io/cluster': 'kafka' } };
    const topic = JSON.stringify({
      apiVersion: 'kafka.strimzi.io/v1',
      kind: 'KafkaTopic',
      metadata,
      spec: { partitions: 1 },
    });
    const applyAsHelm4 = () =>
      kubectl(cluster, ['apply', '--server-side', '--field-manager=helm', '--filename=-'], topic);
    await applyAsHelm4();
    await growTopics(cluster, ['raised'], 2, AbortSignal.timeout(WITHIN_MS));
    await applyAsHelm4();
    await kubectl(cluster, ['delete', 'kafkatopic', 'raised']);
    return 'the former number of partitions is applied without a conflict';
  },

  async 'six-pods'({ system, cluster, hotel, client }) {
    hotel.write('deploy/values.yaml', `${hotel.read('deploy/values.yaml')}bookings: { replicas: 6 }\n`);
    assert.deepEqual(await system.deploy(), []);
    await sleep(20_000); // The wait lets the consumer group rebalance its partitions.
    const pods = await podsOf(cluster, 'bookings');
    const read = () => Promise.all(pods.map((pod) => readSagaMetrics(cluster, pod)));
    const before = await read();
    const load = await underLoad(client, () => sleep(30_000));
    const verdict = await checkLedger(hotel, load);
    const after = await read();
    const sagas = after.map((each, at) => each.sagas - (before[at]?.sagas ?? 0));
    assert.ok(sagas.length === 6 && sagas.every((count) => count > 0), `sagas by pod: ${sagas.join(', ')}`);
    return `partitions by pod: ${after.map((each) => each.partitions).join(', ')}; sagas ended: ${sagas.join(', ')}; ${describeLoad(load)}; ${verdict}`;
  },
};

/** Deploys the hotel and runs `check`. Only the pods of `rolled` may be replaced meanwhile, and no request may fail. */
async function deployUnderLoad(
  { system, cluster, hotel, client }: Stage,
  rolled: string[],
  check?: () => Promise<void>,
) {
  const before = await podsByUid(cluster);
  const load = await underLoad(client, async () => {
    await system.deploy();
    // Helm returns when the new pods are ready, which is before the old ones have drained.
    await sleep(5_000);
    const hasDrained = async () => !(await kubectl(cluster, ['get', 'pods'])).includes('Terminating');
    await waitUntil('the old pods are gone', hasDrained, { withinMs: WITHIN_MS, everyMs: 1_000 });
    await check?.();
  });
  const replaced = [...new Set(await replacedSince(cluster, before))].sort();
  assert.deepEqual({ replaced, failures: load.failures }, { replaced: rolled, failures: [] });
  return `replaced: ${replaced.join(', ') || 'no pod'}; ${describeLoad(load)}; ${await checkLedger(hotel, load)}`;
}

/** Runs `act` while `LOAD` guests a second add rooms and book them. */
export async function underLoad<Result>(client: Client, act: () => Promise<Result>) {
  const [guests, sent, failed] = [new Guests(client), client.requests, client.failures.length];
  const stopLoad = startLoad({ perSecond: LOAD }, guests.visit);
  const result = await sleep(3_000).then(act).finally(stopLoad);
  const acknowledged = [...guests.bookings.keys()];
  const accepted = [...guests.bookings.values()];
  return { result, acknowledged, accepted, requests: client.requests - sent, failures: client.failures.slice(failed) };
}

export function describeLoad({ requests, failures, acknowledged }: LoadResult): string {
  return `${failures.length} of ${requests} requests failed, ${acknowledged.length} bookings were accepted`;
}

export async function checkLedger(hotel: Project, { acknowledged } = { acknowledged: ['b1'] }): Promise<string> {
  assert.notEqual(acknowledged.length, 0);
  const { holds, says } = await judgeLedger(hotel, acknowledged);
  assert.ok(holds, says);
  return 'the ledger holds';
}

export async function untilAnswered(client: Client, path: string, wanted: RegExp, posted?: object): Promise<void> {
  for (const end = Date.now() + WITHIN_MS; ; await sleep(500)) {
    const answer = await client.send(path, posted);
    if (answer.ok && wanted.test(JSON.stringify(answer.body))) return;
    assert.ok(Date.now() < end, describeFailures([answer]));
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
