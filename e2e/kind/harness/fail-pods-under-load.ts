import { accessOfProcess, serviceNames } from '../../../test/harness/shop-processes.ts';
import { injectUnderKindLoad, type KindFault } from './inject-under-load.ts';
import type { KindTestBed } from './kind-test-bed.ts';
import { failPods, type PodFailure } from './last-request.ts';
import { isReady, podsOf } from './pods.ts';

export interface PodFault extends Omit<KindFault, 'inject' | 'lastRequest' | 'unfailing'>, Omit<PodFailure, 'callers'> {
  /** How soon the last request to the failed pods must have been sent. */
  lastRequestWithinMs: number;
  /** Ends the fault once the pods were watched, such as by starting their node again. */
  afterwards?(): Promise<void>;
}

/** Makes pods behind the gateway fail. No request may fail, since it could go to another pod. */
export async function failPodsUnderLoad(
  testBed: KindTestBed,
  { pods, strike, forMs, afterwards, ...fault }: PodFault,
): Promise<void> {
  const { cluster } = testBed;
  const failing = new Set(pods.map(({ metadata }) => metadata.uid));
  const services = new Set(pods.map(({ metadata }) => metadata.labels['app.kubernetes.io/name']));
  const asking = serviceNames.filter((name) => accessOfProcess(name).calls.some((called) => services.has(called)));
  const callers = (await Promise.all(asking.map((name) => podsOf(cluster, name))))
    .flat()
    .filter((pod) => isReady(pod) && !failing.has(pod.metadata.uid));
  let failed: { lastRequest: Promise<number> } | undefined;
  await injectUnderKindLoad(testBed, {
    ...fault,
    unfailing: true,
    async inject() {
      failed = await failPods(cluster, { pods, callers, strike, forMs });
      await afterwards?.();
    },
    lastRequest: () => failed?.lastRequest ?? Promise.reject(new Error('nothing failed')),
  });
}
