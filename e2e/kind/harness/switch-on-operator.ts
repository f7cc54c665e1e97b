import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { applyCrd, upgrade } from './helm.ts';

/**
 * Turns on the operator in the platform's release, unless it is on.
 * @returns a function that undoes that
 */
export async function switchOnOperator(cluster: Cluster): Promise<() => Promise<void>> {
  const found = await kubectl(cluster, ['get', 'deployment', 'tradewind-operator', '--ignore-not-found']);
  await applyCrd(cluster);
  if (found !== '') return () => Promise.resolve();
  await upgrade(cluster, ['resilience.enabled=true']);
  return async () => void (await upgrade(cluster, ['resilience.enabled=false']));
}
