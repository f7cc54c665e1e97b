import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { kubectl, kubectlJson } from '@tradewind/kubernetes/kubectl.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { applyCrd, revision, rollback, upgrade } from './harness/helm.ts';
import { buildPatched, loadImages } from './harness/images.ts';
import { assertsGoals, injectUnderKindLoad } from './harness/inject-under-load.ts';
import { LONG_TIMEOUTS, openKindTestBed, type KindTestBed } from './harness/kind-test-bed.ts';
import { podsOf, POLL_MS } from './harness/pods.ts';

const [WRONG, RIGHT] = ['tradewind/orders:wrong', 'tradewind/orders:right'];
const ONE_IN_TWENTY = {
  file: 'packages/core/parts/runtime/event-consumer.ts',
  find: 'const plain = ({ envelope }: LogRecord) => handle(envelope);',
  replace: `const plain = async ({ envelope, offset }: LogRecord) => {
    if (offset % 20 === 7) throw new TypeError('the mistake of this release');
    return handle(envelope);
  };`,
};
let testBed: KindTestBed;
let before: number;

interface Found {
  metadata: { managedFields: { manager: string; fieldsV1: { 'f:spec'?: object } }[] };
  spec: { paused?: boolean };
  status: { conditions: { type: string; reason: string; message: string }[] };
}
const read = (what: string) => kubectlJson<Found>(testBed.cluster, ['get', what, '--show-managed-fields']);
const released = async () =>
  (await read('resilientservice/orders')).status.conditions.find(({ type }) => type === 'Released');
const untilRelease = (...reasons: string[]) =>
  waitUntil(reasons.join(' or '), async () => reasons.includes((await released())?.reason ?? ''), {
    everyMs: POLL_MS,
    withinMs: 300_000,
  });
const imagesOfPods = async () =>
  new Set((await podsOf(testBed.cluster, 'orders')).map(({ spec }) => spec.containers[0]?.image));
const deploy = (image: string) =>
  upgrade(testBed.cluster, [`orders.image.tag=${image.split(':')[1]}`], { wait: false });
const say = (line: string) => process.stdout.write(`${line}\n`);

beforeAll(async () => {
  testBed = await openKindTestBed({ timeouts: LONG_TIMEOUTS });
  ({ number: before } = await revision(testBed.cluster));
  await buildPatched(WRONG, 'orders', [ONE_IN_TWENTY]);
  await buildPatched(RIGHT, 'orders', []);
  await loadImages(testBed.cluster, [WRONG, RIGHT]);
  await applyCrd(testBed.cluster);
  await upgrade(testBed.cluster, ['resilience.enabled=true', 'resilience.services.orders.canary.analysisSeconds=30']);
  await untilRelease('Stable');
});
afterAll(async () => {
  await rollback(testBed.cluster, before);
  await docker('image', 'rm', WRONG, RIGHT);
});

test('a release that throws on one event in twenty is taken back, and the stable pods handle what it parked', async () => {
  const stable = await imagesOfPods();
  let tookMs = Infinity;
  await injectUnderKindLoad(testBed, {
    victim: 'release',
    how: 'wrong, taken back',
    async inject() {
      await deploy(WRONG);
      const deployedAt = Date.now();
      await untilRelease('Aborted', 'Promoted', 'Skipped');
      await waitUntil('the end of the canary', async () => !(await imagesOfPods()).has(WRONG), { everyMs: 500 });
      tookMs = Date.now() - deployedAt;
    },
    waitUntilHealthy: () => Promise.resolve(),
  });
  const { reason, message } = (await released()) ?? {};
  say(`Taken back after ${(tookMs / 1_000).toFixed(1)} s. ${message}`);
  expect([reason, message]).toEqual(['Aborted', expect.stringContaining('events were parked')]);
  expect(await kubectl(testBed.cluster, ['get', 'events', '--field-selector', 'reason=CanaryAborted'])).toContain(
    message,
  );
  if (assertsGoals) expect(tookMs).toBeLessThanOrEqual(60_000);

  // The same upgrade again, as a sync of Argo CD would make it, does not bring the wrong release back.
  await deploy(WRONG);
  await sleep(5_000);
  expect([(await released())?.reason, await imagesOfPods()]).toEqual(['Aborted', stable]);
});

test('a right release goes through, although the operator dies during the analysis', async () => {
  await injectUnderKindLoad(testBed, {
    victim: 'release',
    how: 'right, promoted',
    async inject() {
      await deploy(RIGHT);
      await untilRelease('Progressing');
      await sleep(20_000);
      const operators = ['pods', '--selector', 'app.kubernetes.io/component=operator,pod-template-hash'];
      await kubectl(testBed.cluster, ['delete', ...operators, '--force', '--grace-period=0']);
      await untilRelease('Aborted', 'Promoted', 'Skipped');
      say(`${(await released())?.message}`);
      expect((await released())?.reason).toBe('Promoted');
      await kubectl(testBed.cluster, ['rollout', 'status', 'deployment/orders']);
    },
    waitUntilHealthy: () => Promise.resolve(),
  });
  expect(await imagesOfPods()).toEqual(new Set([RIGHT]));
  expect(
    await kubectl(testBed.cluster, ['get', 'replicasets', '--selector', 'tradewind.dev/canary', '--output', 'name']),
  ).toBe('');
  const { spec, metadata } = await read('deployment/orders');
  expect(spec.paused).toBeUndefined();
  const owned = metadata.managedFields.filter(({ manager }) => manager === 'tradewind-operator');
  expect(
    owned.flatMap(({ fieldsV1 }) => Object.keys(fieldsV1['f:spec'] ?? {})).filter((field) => field !== 'f:replicas'),
  ).toEqual([]);
});
