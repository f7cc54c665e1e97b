import { beforeAll, test } from '@jest/globals';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { serviceNames } from '../../test/harness/shop-processes.ts';
import { e2eConfig } from '../harness/config.ts';
import { failPodsUnderLoad } from './harness/fail-pods-under-load.ts';
import { readyPodOf, podsOf, PodProcess, untilReady } from './harness/pods.ts';
import { openKindTestBed, type KindTestBed } from './harness/kind-test-bed.ts';
import { injectUnderKindLoad } from './harness/inject-under-load.ts';

let testBed: KindTestBed;
beforeAll(async () => {
  testBed = await openKindTestBed();
});

const { short } = e2eConfig(process.env);
const behindGateway = serviceNames.filter((name) => name !== 'gateway');
const WATCHED_MS = 10_000;

/** Kills a service's process at once, and deletes its pod, since the kubelet would otherwise restart the process. */
async function kill(service: string) {
  const { cluster } = testBed;
  const count = (await podsOf(cluster, service)).length;
  const pod = await readyPodOf(cluster, service);
  const process = await PodProcess.of(pod);
  return {
    victim: service,
    how: 'pod killed',
    pod,
    async strike() {
      const at = await process.signal('KILL');
      await kubectl(cluster, ['delete', 'pod', pod.metadata.name, '--grace-period=0', '--force']);
      return at;
    },
    waitUntilHealthy: (withinMs: number) => untilReady(cluster, service, { count, withinMs }),
  };
}

test.each(short ? ['orders'] : behindGateway)(
  'a pod of %s is killed: requests go elsewhere at once, and none fails',
  async (service) => {
    const { pod, ...fault } = await kill(service);
    await failPodsUnderLoad(testBed, { ...fault, pods: [pod], forMs: WATCHED_MS, lastRequestWithinMs: 1_000 });
  },
);

(short ? test.skip : test)('a pod of the gateway is killed', async () => {
  const { strike, victim, how, waitUntilHealthy } = await kill('gateway');
  await injectUnderKindLoad(testBed, { victim, how, inject: async () => void (await strike()), waitUntilHealthy });
});
