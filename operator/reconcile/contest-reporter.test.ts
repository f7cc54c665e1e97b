import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { Registry } from 'prom-client';
import { signalReaders } from '../../test/fixtures/signal-readers.ts';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { ApiServer } from '../kubernetes/api-server.ts';
import type { Condition } from '../resource/resilient-service.ts';
import { Controller } from './controller.ts';

const WANTED = 4;
const OPERATOR = { manager: 'tradewind-operator', subresource: 'scale' };
const KUBECTL_SCALE = { manager: 'kubectl', subresource: 'scale' };

let server: SmallApiServer;
let api: ApiServer;
let controller: Controller;
let aheadMs: number;
let reconciles: number;
let size: number;
/** The conditions as they were written last, by type. */
let conditions: Record<string, Condition>;

function setSize(replicas: number, owner?: object): void {
  const managedFields = [
    { manager: 'kube-controller-manager', subresource: 'status', fieldsV1: { 'f:status': { 'f:replicas': {} } } },
    ...(owner ? [{ ...owner, fieldsV1: { 'f:spec': { 'f:replicas': {} } } }] : []),
  ];
  size = replicas;
  server.put('web', { kind: 'Deployment', metadata: { uid: 'web', managedFields }, spec: { replicas, selector: {} } });
}

async function reconcileAgain(): Promise<void> {
  const enough = reconciles + 3;
  await waitUntil('further reconciles', () => reconciles >= enough, { everyMs: 5 });
}

async function override(replicas: number, owner?: object): Promise<void> {
  setSize(replicas, owner);
  await waitUntil('the size is set again', () => size === WANTED, { everyMs: 5 });
  await reconcileAgain();
}

async function lead(status?: object): Promise<void> {
  const signals = [{ kafkaLag: { group: 'any', perReplica: 1 } }];
  server.put('size-of-web', {
    kind: 'ResilientService',
    metadata: { uid: '1', generation: 1, creationTimestamp: '2026-01-01T00:00:00Z' },
    spec: { deployment: 'web', minReplicas: 1, maxReplicas: WANTED, scaleDownAfterSeconds: 60, signals },
    status,
  });
  await controller.start();
  controller.lead('leads');
  await override(1, { manager: 'helm' });
}

beforeEach(async () => {
  [aheadMs, reconciles, conditions] = [0, 0, {}];
  server = new SmallApiServer();
  server.fault = (request, response) => {
    if (request.method !== 'PATCH') return false;
    void request.toArray().then((parts) => {
      const { spec, status } = JSON.parse(Buffer.concat(parts).toString());
      if (spec) setSize(spec.replicas, OPERATOR);
      for (const each of status?.conditions ?? []) conditions[each.type] = each;
      response.end('{}');
    });
    return true;
  };
  setSize(1, { manager: 'helm' });
  const clock = { ...systemClock, elapsed: () => systemClock.elapsed() + aheadMs };
  const lag = Array.from({ length: WANTED }, (_, partition) => ({ topic: 'any', partition, committed: 0, next: 1 }));
  const readLag = async () => {
    reconciles += 1;
    return { state: 'read' as const, lag };
  };
  api = new ApiServer({ url: await server.start(), clock, metrics: new Registry() });
  const logger = systemLogger({ level: 'silent' });
  controller = new Controller({
    api,
    namespace: 'shop',
    everyMs: 5,
    readers: signalReaders({ readLag }),
    clock,
    random,
    logger,
  });
});
afterEach(async () => {
  await controller.stop();
  await api.close();
  server.stop();
});

test('a manager that sets the size back is named, until it has kept quiet for ten minutes', async () => {
  await lead();
  expect(Object.keys(conditions)).toEqual(['Ready']);
  await override(2, { manager: 'argocd-controller' });
  expect(conditions).toMatchObject({
    Ready: { status: 'True', reason: 'FollowsSignals' },
    ReplicasContested: {
      status: 'True',
      message: expect.stringMatching(/argocd-controller set .* from 4 to 2\. Remove/),
    },
  });
  aheadMs = 540_000;
  await reconcileAgain();
  expect(conditions['ReplicasContested']?.status).toBe('True');
  aheadMs = 600_000;
  await reconcileAgain();
  expect(conditions['ReplicasContested']?.status).toBe('False');
});

test('where the server records no owner, as after scaling to 0, the second override is reported without a name', async () => {
  await lead();
  await override(1);
  expect(conditions['ReplicasContested']).toBeUndefined();
  await override(1);
  expect(conditions['ReplicasContested']?.message).toMatch(/^Somebody set/);
});

test('one kubectl scale is no contest, but a second soon after it is', async () => {
  await lead();
  await override(2, KUBECTL_SCALE);
  aheadMs = 600_000;
  await override(2, KUBECTL_SCALE);
  expect(conditions['ReplicasContested']).toBeUndefined();
  await override(2, KUBECTL_SCALE);
  expect(conditions['ReplicasContested']?.message).toMatch(/kubectl set .* scale the ResilientService instead/);
});

test('stopping a Deployment and starting it again is no contest', async () => {
  await lead();
  setSize(0, { manager: 'helm' });
  await waitUntil('it is left alone', () => conditions['Ready']?.reason === 'ScaledToZero', { everyMs: 5 });
  await override(1, { manager: 'helm' });
  expect(conditions['ReplicasContested']).toBeUndefined();
});

test('a contest that the last leader reported ends by itself too', async () => {
  const reported = { type: 'ReplicasContested', status: 'True', reason: 'SetByOthers', message: 'any' };
  await lead({ conditions: [{ ...reported, lastTransitionTime: '2026-01-01T00:00:00Z', observedGeneration: 1 }] });
  expect(conditions['ReplicasContested']).toBeUndefined();
  aheadMs = 600_000;
  await reconcileAgain();
  expect(conditions['ReplicasContested']?.status).toBe('False');
});
