import { expect, test } from '@jest/globals';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { revision, tryInstall, upgrade } from './harness/helm.ts';

const cluster = resolveCluster('kind', process.env);

test.each([
  ['a typo', 'orders.replcas=2', /replcas/],
  ['a setting that the service does not know', 'orders.settings.STEP_TIMOUT_MS=1', /STEP_TIMOUT_MS/],
  ['a wrong type', 'gateway.replicas=many', /replicas/],
  ['two nodes of RabbitMQ, which could not tell who is cut off', 'rabbitmq.replicas=2', /replicas/],
])('%s is refused, and nothing changes', async (_, value, said) => {
  const before = await revision(cluster);
  await expect(upgrade(cluster, [value])).rejects.toThrow(said);
  expect(await revision(cluster)).toEqual(before);
});

// These placeholders for servers of three start no container, so the test needs no cluster with three workers.
const labels = { name: 'placeholder' };
const rabbitmq = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'rabbitmq' },
  spec: {
    replicas: 3,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { nodeSelector: labels, containers: [{ name: 'none', image: 'none' }] } },
  },
};
const kafka = {
  apiVersion: 'kafka.strimzi.io/v1',
  kind: 'KafkaNodePool',
  metadata: { name: 'brokers', labels: { 'strimzi.io/cluster': 'kafka' } },
  spec: { replicas: 3, roles: ['controller', 'broker'], storage: { type: 'ephemeral' } },
};

test.each([
  ['one node of RabbitMQ', rabbitmq, /rabbitmq.replicas is 1, but RabbitMQ has 3 nodes/],
  ['one broker of Kafka', kafka, /kafka.brokers is 1, but Kafka has 3 brokers/],
])('%s in place of three is refused', async (_, server, said) => {
  const elsewhere = { ...cluster, namespace: `three-${Date.now().toString(36)}` };
  await kubectl(elsewhere, ['create', 'namespace', elsewhere.namespace]);
  try {
    await kubectl(elsewhere, ['create', '--filename', '-'], JSON.stringify(server));
    await expect(tryInstall(elsewhere)).rejects.toThrow(said);
  } finally {
    await kubectl(elsewhere, ['delete', 'namespace', elsewhere.namespace, '--wait=false']);
  }
});
