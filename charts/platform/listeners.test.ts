import { expect, test } from '@jest/globals';
import { parseListenerRoutes } from '@tradewind/gateway/directory/listener-routes.ts';
import { describeWith } from '../../test/harness/describe-with.ts';
import { renderManifests, runHelm, valueArguments } from '../test/helm.ts';
import { findManifest, podOf, type Manifest } from '../test/manifest.ts';

const insights = {
  topics: ['tradewind.orders'],
  image: 'example/insights:1',
  port: 8000,
  storage: { size: '1Gi' },
  route: { path: '/insights' },
};
const render = () =>
  renderManifests(
    [],
    ...valueArguments({ listeners: { insights, audit: { topics: ['tradewind.payments'] } }, 'kafka.partitions': 12 }),
  );
const named = (name: string) => ({ podSelector: { matchLabels: { 'app.kubernetes.io/name': name } } });

describeWith('helm', () => {
  test('a listener may read its topics in its own groups, and nothing else', () => {
    const operations = ['Read', 'Describe'];
    expect(findManifest(render(), 'KafkaUser', 'insights').spec).toEqual({
      authentication: {
        type: 'scram-sha-512',
        password: { valueFrom: { secretKeyRef: { name: 'insights-listener', key: 'KAFKA_PASSWORD' } } },
      },
      authorization: {
        type: 'simple',
        acls: [
          { resource: { type: 'topic', name: 'tradewind.orders', patternType: 'literal' }, operations },
          { resource: { type: 'group', name: 'insights', patternType: 'literal' }, operations },
          { resource: { type: 'group', name: 'insights.', patternType: 'prefix' }, operations },
        ],
      },
    });
  });

  test("a listener's Secret has all that a Kafka client needs", () => {
    expect(findManifest(render(), 'Secret', 'audit-listener').stringData).toEqual({
      KAFKA_BROKERS: 'kafka-kafka-bootstrap:9093',
      KAFKA_SECURITY_PROTOCOL: 'SASL_SSL',
      KAFKA_MECHANISM: 'SCRAM-SHA-512',
      KAFKA_USERNAME: 'audit',
      KAFKA_PASSWORD: expect.stringMatching(/^\w{32}$/),
      KAFKA_GROUP: 'audit',
      KAFKA_TOPICS: 'tradewind.payments',
      KAFKA_CA_FILE: '/etc/tradewind/ca/kafka.crt',
    });
  });

  test('a listener reaches Kafka, and only one with a route is reached, by the gateway', () => {
    const policy = (name: string) => findManifest(render(), 'NetworkPolicy', name).spec;
    const port = [{ port: 8000, protocol: 'TCP' }];
    expect(policy('kafka')).toHaveProperty(
      'ingress.0.from',
      expect.arrayContaining([named('insights'), named('audit')]),
    );
    expect(policy('insights')).toHaveProperty('ingress', [{ from: [named('gateway')], ports: port }]);
    expect(policy('insights-from-gateway')).toHaveProperty('egress', [{ to: [named('insights')], ports: port }]);
    expect(policy('audit')).not.toHaveProperty('ingress');
    expect(policy('audit')).toMatchObject({
      egress: [{ ports: [{ port: 53 }, { port: 53 }] }, { ports: [{ port: 9093 }] }],
    });
  });

  test('the gateway reads the route of a listener, which is for operators by default', () => {
    const routes = parseListenerRoutes(
      findManifest(render(), 'ConfigMap', 'gateway-routes').data?.['routes.json'] ?? '',
    );
    expect(routes.map(({ path, listener }) => [path, listener])).toEqual(
      ['/insights', '/insights/{rest+}'].map((path) => [path, { origin: 'http://insights:8000', roles: ['operator'] }]),
    );
  });

  test('a listener with an image gets a pod without privileges, and no other pod changes', () => {
    const pods = (manifests: Manifest[]) =>
      new Map(manifests.flatMap((each) => (podOf(each) ? [[each.metadata.name, podOf(each)?.spec] as const] : [])));
    const added = pods(render());
    expect(added.get('insights')).toMatchObject({
      automountServiceAccountToken: false,
      securityContext: { runAsNonRoot: true, runAsUser: 1000 },
      containers: [{ image: insights.image, securityContext: { readOnlyRootFilesystem: true } }],
    });
    added.delete('insights');
    expect(added).toEqual(pods(renderManifests()));
  });

  test('each topic gets the partitions of the values', () => {
    const topics = render().filter(({ kind }) => kind === 'KafkaTopic');
    expect(topics.map(({ spec }) => spec)).toEqual(Array(5).fill(expect.objectContaining({ partitions: 12 })));
  });

  test.each([
    [{ orders: insights }, 'listeners.orders: a service or the platform has that name'],
    [{ insights: { topics: ['orders'] } }, 'there is no topic orders, but tradewind.customers'],
    [{ insights: { ...insights, route: { path: '/orders/top' } } }, 'has routes beneath /orders'],
  ])('a listener that cannot work is refused: %#', (listeners, message) => {
    expect(runHelm('template', [], ...valueArguments({ listeners })).complaint).toContain(message);
  });
});
