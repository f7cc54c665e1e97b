import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { applyCrd, installOperator } from './helm.ts';
import { startWeb, WEB } from './web.ts';

interface WatchedWeb {
  /** An installation of the platform, whose image is used. */
  platform: Cluster;
  replicas: number;
  /** `spec.health` of the ResilientService. */
  health: object;
  /** Overrides for the server's container. */
  container?: object;
}

/**
 * Makes the namespace of `cluster`, with the web server and an operator that watches its health.
 * @returns the image that they run, which has Node.js
 */
export async function startWatchedWeb(
  cluster: Cluster,
  { platform, replicas, health, container }: WatchedWeb,
): Promise<string> {
  const image = await kubectl(platform, [
    ...['get', 'cronjob', 'operator', '--output'],
    'jsonpath={.spec.jobTemplate.spec.template.spec.containers[0].image}',
  ]);
  await applyCrd(platform);
  await kubectl(platform, ['create', 'namespace', cluster.namespace]);
  await Promise.all([installOperator(cluster, image), startWeb(cluster, image, replicas, container)]);
  const service = {
    apiVersion: 'tradewind.dev/v1alpha1',
    kind: 'ResilientService',
    metadata: { name: WEB },
    spec: { deployment: WEB, health },
  };
  await kubectl(cluster, ['apply', '--filename', '-'], JSON.stringify(service));
  await kubectl(cluster, ['wait', `resilientservice/${WEB}`, '--for=condition=Healthy', '--timeout=30s']);
  return image;
}
