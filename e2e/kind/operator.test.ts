import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { commandQueues, consumerGroups } from '@tradewind/contracts/topology.ts';
import { kubectl, kubectlJson } from '@tradewind/kubernetes/kubectl.ts';
import type { ResilientService } from '@tradewind/operator/resource/resilient-service.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { e2eConfig } from '../harness/config.ts';
import { injectUnderKindLoad } from './harness/inject-under-load.ts';
import { openKindTestBed, type KindTestBed } from './harness/kind-test-bed.ts';
import { switchOnOperator } from './harness/switch-on-operator.ts';

const NAME = 'order-history';
const MOST = 3;
const resource = (spec: object, name = NAME) => ({
  apiVersion: 'tradewind.dev/v1alpha1',
  kind: 'ResilientService',
  metadata: { name },
  spec: {
    deployment: NAME,
    maxReplicas: MOST,
    scaleDownAfterSeconds: 15,
    signals: [{ kafkaLag: { group: consumerGroups.history, perReplica: 100 } }],
    ...spec,
  },
});

const { short } = e2eConfig(process.env);
let testBed: KindTestBed;
let switchOff: () => Promise<void>;
/** The ResilientService that the installation had before the tests replace it, if it had one. */
let before: ResilientService | undefined;
beforeAll(async () => {
  testBed = await openKindTestBed();
  switchOff = await switchOnOperator(testBed.cluster);
  const { items } = await kubectlJson<{ items: ResilientService[] }>(testBed.cluster, ['get', 'resilientservices']);
  before = items.find(({ metadata }) => metadata.name === NAME);
  await apply(resource({}));
  await ready(NAME, 'FollowsSignals');
});
afterAll(async () => {
  const own = before ? ['second', 'nobody'] : ['second', 'nobody', NAME];
  await kubectl(testBed.cluster, ['delete', 'resilientservices', ...own, '--ignore-not-found']);
  if (before) await apply(resource(before.spec));
  await switchOff();
});

const apply = (object: object) => kubectl(testBed.cluster, ['apply', '--filename', '-'], JSON.stringify(object));
const replicas = async () =>
  (await kubectlJson<{ spec: { replicas: number } }>(testBed.cluster, ['get', 'deployment', NAME])).spec.replicas;
const ready = (name: string, reason: string) =>
  kubectl(testBed.cluster, [
    'wait',
    `resilientservice/${name}`,
    `--for=jsonpath={.status.conditions[?(@.type=="Ready")].reason}=${reason}`,
    '--timeout=30s',
  ]);

async function untilReplicas(wanted: number, withinMs: number): Promise<void> {
  for (const end = Date.now() + withinMs; (await replicas()) !== wanted; await sleep(200))
    if (Date.now() > end) throw new Error(`${NAME} has ${await replicas()} replicas, not ${wanted}`);
}

/** This test needs a load, and a machine that can carry it. */
(short ? test.skip : test)(
  'a consumer that is behind gets replicas at once, and loses them when they have had nothing to do',
  async () => {
    await apply(resource({}));
    await injectUnderKindLoad(testBed, {
      victim: NAME,
      how: 'scaled by its lag',
      async inject() {
        await kubectl(testBed.cluster, ['scale', `resilientservice/${NAME}`, '--replicas=0']);
        await ready(NAME, 'Pinned');
        await untilReplicas(0, 10_000);
        await sleep(15_000);
        await kubectl(testBed.cluster, [
          'patch',
          `resilientservice/${NAME}`,
          '--type=json',
          '--patch',
          '[{"op":"remove","path":"/spec/replicas"}]',
        ]);
        await untilReplicas(MOST, 10_000);
      },
      waitUntilHealthy: () => Promise.resolve(),
    });
    await untilReplicas(1, 120_000);
    const { status } = await kubectlJson<ResilientService>(testBed.cluster, ['get', 'resilientservice', NAME]);
    expect(status).toMatchObject({
      desiredReplicas: 1,
      conditions: [{ type: 'Ready', status: 'True', reason: 'FollowsSignals' }],
    });
    expect(await kubectl(testBed.cluster, ['describe', 'resilientservice', NAME])).toMatch(
      /Scaled .*from 0 to [23] replicas/,
    );
  },
);

test('queues count beside the log, and the operator that leads tells why the size is what it is', async () => {
  const { signals } = resource({}).spec;
  await apply(
    resource({ signals: [...signals, { queueDepth: { queue: commandQueues.ReserveCredit, perReplica: 100 } }] }),
  );
  const explain = ['exec', 'deployment/tradewind-operator', '--', 'tradewind-operator', 'explain', NAME];
  await waitUntil(
    'both are read',
    async () =>
      /kafkaLag .* at a time[^]*queueDepth .* at a time/.test(await kubectl(testBed.cluster, explain).catch(String)),
    { withinMs: 30_000, everyMs: 500 },
  );
  await apply(resource({}));
  await ready(NAME, 'FollowsSignals');
});

test('what cannot work says so, and touches nothing', async () => {
  const size = await replicas();
  await apply(resource({ minReplicas: 2 }, 'second'));
  await ready('second', 'DeploymentTaken');
  await apply(resource({ deployment: 'nobody' }, 'nobody'));
  await ready('nobody', 'DeploymentMissing');
  await expect(apply(resource({ minReplicas: 5 }, 'wrong'))).rejects.toThrow(
    'minReplicas must not be more than maxReplicas',
  );
  expect(await replicas()).toBe(size);
});
