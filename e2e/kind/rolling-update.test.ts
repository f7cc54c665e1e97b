import { beforeAll, test } from '@jest/globals';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { serviceNames } from '../../test/harness/shop-processes.ts';
import { openKindTestBed, LONG_TIMEOUTS, type KindTestBed } from './harness/kind-test-bed.ts';
import { injectUnderKindLoad } from './harness/inject-under-load.ts';

const SERVICES = serviceNames.map((name) => `deployment/${name}`);

let testBed: KindTestBed;
beforeAll(async () => {
  testBed = await openKindTestBed({ timeouts: LONG_TIMEOUTS });
});

test('one service after the other is rolled: no request fails', async () => {
  await injectUnderKindLoad(testBed, {
    victim: 'services',
    how: 'rolled one by one',
    unfailing: true,
    async inject() {
      for (const each of SERVICES) {
        await kubectl(testBed.cluster, ['rollout', 'restart', each]);
        await kubectl(testBed.cluster, ['rollout', 'status', each, '--timeout=120s']);
      }
    },
    waitUntilHealthy: () => Promise.resolve(),
  });
});

test('all services are rolled at once: no request fails', async () => {
  await injectUnderKindLoad(testBed, {
    victim: 'services',
    how: 'rolled at once',
    unfailing: true,
    async inject() {
      await kubectl(testBed.cluster, ['rollout', 'restart', ...SERVICES]);
      await kubectl(testBed.cluster, ['rollout', 'status', ...SERVICES, '--timeout=300s']);
    },
    waitUntilHealthy: () => Promise.resolve(),
  });
});
