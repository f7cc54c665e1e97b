import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { renderManifests, valuesFiles } from '../test/helm.ts';
import { findManifest, type Container, type Manifest, type NetworkRule } from '../test/manifest.ts';

interface Operator {
  resources: Container['resources'];
}
interface Kafka {
  kafka: { version: string };
  entityOperator: {
    topicOperator: Operator;
    userOperator: Operator;
    template: Record<string, Pick<Container, 'securityContext'>>;
  };
}

/** Versions that Strimzi 1.2 to 1.4 all run. */
const KNOWN = ['4.3.0', '4.3.1'];
const restricted = {
  allowPrivilegeEscalation: false,
  runAsNonRoot: true,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
};

describeWith('helm', () => {
  test("with Argo CD's API, the brokers' claims are neither pruned nor out of sync", () => {
    const manifests = renderManifests(
      [],
      '--api-versions',
      'argoproj.io/v1alpha1',
      '--set-json',
      'global.secrets.existing=["*"]',
    );
    expect(findManifest(manifests, 'KafkaNodePool', 'brokers').spec).toHaveProperty(
      'template.persistentVolumeClaim.metadata.annotations',
      {
        'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
        'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
      },
    );
  });

  test("further settings reach the brokers as they are, but not in the place of the chart's own", () => {
    const render = (config: object) => renderManifests([], '--set-json', `kafka.config=${JSON.stringify(config)}`);
    const config = { 'log.segment.bytes': 268_435_456, 'compression.type': 'lz4' };
    expect(findManifest(render(config), 'Kafka', 'kafka')).toMatchObject({
      spec: { kafka: { config: { ...config, 'min.insync.replicas': 1 } } },
    });
    expect(JSON.stringify(render({ 'num.io.threads': null }))).not.toContain('num.io.threads');
    expect(() => render({ 'min.insync.replicas': 2 })).toThrow('kafka.config has min.insync.replicas');
  });

  test('production gives servers all their threads, also on top of the values for failures', () => {
    const throttled = /num\.(io|network)\.threads|max\.idle\.interval|\+S 1:1/;
    expect(JSON.stringify(renderManifests(['values-failures.yaml']))).toMatch(throttled);
    expect(JSON.stringify(renderManifests(['values-failures.yaml', 'values-production.yaml']))).not.toMatch(throttled);
  });

  test.each(valuesFiles)(
    'Strimzi takes Kafka as it is, and a namespace for restricted pods lets its containers in (%s)',
    (...files) => {
      const manifests = renderManifests(files);
      const {
        kafka,
        entityOperator: { topicOperator, userOperator, template },
      } = findManifest<Kafka>(manifests, 'Kafka', 'kafka').spec;
      const { template: pool } = findManifest<{ template: Record<string, object> }>(
        manifests,
        'KafkaNodePool',
        'brokers',
      ).spec;
      expect(KNOWN).toContain(kafka.version);
      expect([pool['kafkaContainer'], template['topicOperatorContainer'], template['userOperatorContainer']]).toEqual(
        Array(3).fill({ securityContext: restricted }),
      );
      for (const { resources } of [topicOperator, userOperator])
        expect(resources).toMatchObject({
          requests: { cpu: expect.any(String) },
          limits: { memory: expect.any(String) },
        });
    },
  );

  test('brokers have metrics of their own where that is wanted', () => {
    const monitors = (manifests: Manifest[]) =>
      manifests.filter(({ kind, metadata }) => kind === 'ServiceMonitor' && metadata.name === 'kafka');
    expect(monitors(renderManifests())).toEqual([]);
    const manifests = renderManifests([], '--set', 'kafka.metrics=true');
    expect(findManifest(manifests, 'Kafka', 'kafka').spec).toMatchObject({
      kafka: { metricsConfig: { type: 'strimziMetricsReporter' } },
    });
    const [monitor] = monitors(manifests);
    const { matchLabels } = (monitor?.spec as { selector: { matchLabels: Record<string, string> } }).selector;
    const scraped = manifests.filter(
      ({ kind, metadata: { labels = {} } }) =>
        kind === 'Service' && Object.entries(matchLabels).every(([name, value]) => labels[name] === value),
    );
    expect(scraped.map(({ metadata }) => metadata.name)).toEqual(['kafka-metrics']);
    const { ingress } = findManifest<{ ingress: NetworkRule[] }>(manifests, 'NetworkPolicy', 'kafka').spec;
    expect(ingress.flatMap(({ ports = [] }) => ports)).toContainEqual({ port: 9404, protocol: 'TCP' });
  });

  test('brokers get to the Kubernetes API, where their certificates are, by whatever address it has', () => {
    const { egress } = findManifest<{ egress: NetworkRule[] }>(renderManifests(), 'NetworkPolicy', 'kafka').spec;
    expect(egress).toContainEqual({
      ports: [
        { port: 443, protocol: 'TCP' },
        { port: 6443, protocol: 'TCP' },
      ],
    });
  });

  test.each([
    [true, ['kafka']],
    [false, []],
  ])('with kafka.keep=%s, the NetworkPolicies that outlive the release are %j', (keep, names) => {
    const kept = renderManifests([], '--set', `kafka.keep=${keep}`).filter(
      ({ kind, metadata }) => kind === 'NetworkPolicy' && metadata.annotations?.['helm.sh/resource-policy'] === 'keep',
    );
    expect(kept.map(({ metadata }) => metadata.name)).toEqual(names);
  });

  test('what outlives the release keeps its passwords: a Secret of Strimzi goes with its user', () => {
    const kept = (manifests: Manifest[]) =>
      Object.entries(
        Object.groupBy(
          manifests.filter(({ apiVersion }) => apiVersion.startsWith('kafka.strimzi.io')),
          ({ kind }) => kind,
        ),
      ).map(([kind, all = []]) => [
        kind,
        all.every(({ metadata }) => metadata.annotations?.['helm.sh/resource-policy'] === 'keep'),
      ]);
    expect(Object.fromEntries(kept(renderManifests()))).toEqual({
      Kafka: true,
      KafkaNodePool: true,
      KafkaTopic: true,
      KafkaUser: true,
    });
    expect(Object.fromEntries(kept(renderManifests([], '--set', 'kafka.keep=false')))).toEqual({
      Kafka: false,
      KafkaNodePool: false,
      KafkaTopic: false,
      KafkaUser: false,
    });
  });
});
