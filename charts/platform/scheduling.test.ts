import { beforeAll, expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { renderManifests, valueArguments } from '../test/helm.ts';
import { podOf, findManifest, type Manifest, type PodSpec } from '../test/manifest.ts';

const zones = { topologyKey: 'topology.kubernetes.io/zone', maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway' };
const onArm = {
  nodeSelector: { 'kubernetes.io/arch': 'arm64' },
  tolerations: [{ key: 'pool', operator: 'Equal', value: 'apps', effect: 'NoSchedule' }],
  priorityClassName: 'shop',
  affinity: {
    nodeAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        { weight: 1, preference: { matchExpressions: [{ key: 'size', operator: 'In', values: ['big'] }] } },
      ],
    },
  },
};
const fast = { nodeSelector: { disk: 'fast' }, priorityClassName: 'stores' };

const specsOf = (manifests: Manifest[]): [string, PodSpec][] =>
  manifests.flatMap((manifest) => {
    const pod = podOf(manifest);
    return pod ? [[`${manifest.kind} ${manifest.metadata.name}`, pod.spec]] : [];
  });

describeWith('helm', () => {
  let manifests: Manifest[];
  beforeAll(() => {
    manifests = renderManifests(
      ['values-failures.yaml'],
      ...valueArguments({
        'global.image.pullSecrets': ['registry'],
        'global.topologySpreadConstraints': [zones],
        postgres: fast,
        ledger: fast,
      }),
      ...valueArguments(Object.fromEntries(Object.entries(onArm).map(([name, value]) => [`global.${name}`, value]))),
    );
  });

  test('what global says holds for every pod, of services, migrations, jobs and servers, and their own goes before it', () => {
    const specs = specsOf(manifests);
    expect(specs.map(([name]) => name)).toEqual(
      expect.arrayContaining([
        'Deployment orders',
        'Job orders-migration',
        'CronJob operator',
        'StatefulSet rabbitmq',
        'StatefulSet postgres',
      ]),
    );
    for (const [name, spec] of specs) {
      const own = /postgres|ledger/.test(name) ? fast : {};
      expect([name, spec]).toEqual([
        name,
        expect.objectContaining({
          ...onArm,
          ...own,
          tolerations: expect.arrayContaining(onArm.tolerations),
          imagePullSecrets: [{ name: 'registry' }],
        }),
      ]);
    }
  });

  test.each([
    ['Deployment', 'orders'],
    ['StatefulSet', 'rabbitmq'],
  ])('%s %s keeps to different nodes and, as said, to different zones, by the same pods', (kind, name) => {
    const {
      spec: { topologySpreadConstraints: [nodes, others, ...more] = [] },
    } = podOf(findManifest(manifests, kind, name))!;
    expect([nodes?.topologyKey, others, more]).toEqual([
      'kubernetes.io/hostname',
      expect.objectContaining({ ...zones, labelSelector: nodes?.labelSelector }),
      [],
    ]);
    expect(others?.matchLabelKeys).toEqual(nodes?.matchLabelKeys);
  });

  test('Strimzi places its pods by the same values, of which it takes labels of nodes as affinity', () => {
    interface Pool {
      template: { pod: PodSpec };
    }
    const {
      template: { pod },
    } = findManifest<Pool>(manifests, 'KafkaNodePool', 'brokers').spec;
    const { entityOperator } = findManifest<{ entityOperator: Pool }>(manifests, 'Kafka', 'kafka').spec;
    const requiredDuringSchedulingIgnoredDuringExecution = {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/arch', operator: 'In', values: ['arm64'] }] }],
    };
    const {
      affinity: { nodeAffinity },
      tolerations,
      priorityClassName,
    } = onArm;
    const placed = {
      affinity: { nodeAffinity: { ...nodeAffinity, requiredDuringSchedulingIgnoredDuringExecution } },
      tolerations,
      priorityClassName,
      imagePullSecrets: [{ name: 'registry' }],
    };
    expect([entityOperator.template.pod, pod]).toEqual([placed, expect.objectContaining(placed)]);
    expect(pod.topologySpreadConstraints).toEqual([
      expect.objectContaining({ topologyKey: 'kubernetes.io/hostname' }),
      expect.objectContaining(zones),
    ]);
    const own = { nodeSelectorTerms: [{ matchExpressions: [{ key: 'disk', operator: 'Exists' }] }] };
    const both = findManifest<Pool>(
      renderManifests(
        [],
        ...valueArguments({
          'kafka.nodeSelector': { pool: 'logs' },
          'kafka.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution': own,
        }),
      ),
      'KafkaNodePool',
      'brokers',
    ).spec;
    expect(JSON.stringify(both.template.pod)).toContain(
      '"nodeSelectorTerms":[{"matchExpressions":[{"key":"disk","operator":"Exists"},{"key":"pool","operator":"In","values":["logs"]}]}]',
    );
  });

  test('a constraint with a selector stays as it is', () => {
    const own = { ...zones, labelSelector: { matchLabels: { team: 'shop' } } };
    const { spec } = podOf(
      findManifest(
        renderManifests([], ...valueArguments({ 'orders.topologySpreadConstraints': [own] })),
        'Deployment',
        'orders',
      ),
    )!;
    expect(spec.topologySpreadConstraints?.at(-1)).toEqual(own);
  });
});
