import { beforeAll, expect, test } from '@jest/globals';
import { e2eConfig } from '../harness/config.ts';
import { failPodsUnderLoad } from './harness/fail-pods-under-load.ts';
import { readyPodOf, podsOf, PodProcess, untilReady, untilRestarted } from './harness/pods.ts';
import { openKindTestBed, type KindTestBed } from './harness/kind-test-bed.ts';
import { injectUnderKindLoad } from './harness/inject-under-load.ts';

let testBed: KindTestBed;
beforeAll(async () => {
  testBed = await openKindTestBed();
});

const { short } = e2eConfig(process.env);
/** How long the pod hangs at least. The liveness probe takes longer to fail. */
const HUNG_MS = 20_000;

/** Stops a service's pod by SIGSTOP from the node, until the liveness probe fails and the kubelet restarts it. */
async function hang(service: string) {
  const { cluster } = testBed;
  const count = (await podsOf(cluster, service)).length;
  const pod = await readyPodOf(cluster, service);
  const process = await PodProcess.of(pod);
  return {
    victim: service,
    how: 'pod hung',
    pod,
    async strike() {
      const at = await process.signal('STOP');
      expect(await process.state()).toBe('T');
      return at;
    },
    async waitUntilHealthy(withinMs: number) {
      await untilRestarted(cluster, service, { pod, withinMs });
      await untilReady(cluster, service, { count, withinMs });
    },
  };
}

test.each(short ? ['orders'] : ['orders', 'order-history'])(
  'a pod of %s hangs: requests go elsewhere within a second, and none fails',
  async (service) => {
    const { pod, ...fault } = await hang(service);
    await failPodsUnderLoad(testBed, { ...fault, pods: [pod], forMs: HUNG_MS, lastRequestWithinMs: 1_000 });
  },
);

(short ? test.skip : test)('a pod of the gateway hangs', async () => {
  const { strike, victim, how, waitUntilHealthy } = await hang('gateway');
  await injectUnderKindLoad(testBed, { victim, how, inject: async () => void (await strike()), waitUntilHealthy });
});
