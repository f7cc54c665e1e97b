import { expect, test } from '@jest/globals';
import { checkLedgerInCluster } from '@tradewind/kubernetes/connect-with-kubectl.ts';
import { kubectl, kubectlJson } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { uninstall } from './harness/helm.ts';
import type { Pod } from './harness/pods.ts';
import { connectAsStranger, platformImage } from './harness/stranger.ts';

const cluster = resolveCluster('kind', process.env);
const SERVICES = ['--selector', 'app.kubernetes.io/component=service,!job-name'];

test('Kafka stays closed to strangers after an uninstall, and the next installation starts without a restart', async () => {
  const kafka = [`kafka-kafka-bootstrap.${cluster.namespace}.svc:9093`];
  const image = await platformImage(cluster);
  const install = await uninstall(cluster);
  try {
    await kubectl(cluster, ['wait', '--for=delete', 'pod', ...SERVICES, '--timeout=120s']);
    await kubectl(cluster, ['wait', '--for=condition=Ready', 'pod', '--selector', 'strimzi.io/name=kafka-kafka']);
    expect(await connectAsStranger(cluster, image, kafka)).toEqual([]);
  } finally {
    await install();
  }
  const { items } = await kubectlJson<{ items: Pod[] }>(cluster, ['get', 'pods', ...SERVICES]);
  const restarts = items.flatMap(({ status }) => status.containerStatuses ?? []).map((each) => each.restartCount);
  expect(new Set(restarts)).toEqual(new Set([0]));
  expect(await checkLedgerInCluster(cluster, [])).toMatchObject({ holds: true });
});
