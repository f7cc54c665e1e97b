import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { steps } from '@tradewind/shop/tour/steps/list.ts';
import { ROOT } from '../../test/skaffold/config.ts';
import { revision, rollback } from './harness/helm.ts';
import { podsOf } from './harness/pods.ts';
import { build, deploy, loadArtifacts, pipelineFor, type SkaffoldTarget } from './harness/skaffold.ts';

/**
 * These tests follow services/shop/docs/tour.md with the values that skaffold.yaml names. If a release was installed before, they
 * roll back to it at the end.
 */
const target: SkaffoldTarget = { context: 'kind-tradewind', ...resolveCluster('kind', process.env) };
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

test('the operator leads, and looks after the services', async () => {
  await kubectl(target, ['wait', '--for=condition=Ready', '--timeout=120s', 'resilientservice/orders']);
  await kubectl(target, ['wait', '--for=condition=Healthy', '--timeout=120s', 'resilientservice/customers']);
  const holder = await kubectl(target, ['get', 'lease', 'tradewind-operator', '-o', 'jsonpath={.spec.holderIdentity}']);
  expect((await podsOf(target, 'tradewind-operator')).map(({ metadata }) => metadata.name)).toContain(holder);
});

// A step ends with 0 only if its graphs show what it promises, and the ledger holds.
test.each([...steps.keys()])(
  'make tour STEP=%s',
  async (name) => {
    const child = spawn('make', ['tour', `STEP=${name}`], { cwd: ROOT, stdio: ['ignore', 'inherit', 'inherit'] });
    expect(await once(child, 'close')).toEqual([0, null]);
  },
  STEP_WITHIN_MS,
);
