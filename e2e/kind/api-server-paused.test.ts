import { setTimeout as sleep } from 'node:timers/promises';
import { test } from '@jest/globals';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { injectUnderKindLoad } from './harness/inject-under-load.ts';
import { openKindTestBed } from './harness/kind-test-bed.ts';
import { controlPlaneOf } from './harness/nodes.ts';

const PAUSED_MS = 30_000;

test('the API server stands still for half a minute: no request fails', async () => {
  const testBed = await openKindTestBed();
  const node = await controlPlaneOf(testBed.cluster);
  const signal = (name: string) => docker('exec', node, 'pkill', `-${name}`, '-x', 'kube-apiserver');
  await injectUnderKindLoad(testBed, {
    victim: 'api-server',
    how: `stopped for ${PAUSED_MS / 1_000} s`,
    unfailing: true,
    async inject() {
      await signal('STOP');
      await sleep(PAUSED_MS).finally(() => signal('CONT'));
    },
    waitUntilHealthy: async (withinMs) =>
      void (await kubectl(testBed.cluster, ['get', '--raw', '/readyz', `--request-timeout=${withinMs}ms`])),
  });
});
