import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { parseManifests, renderChart, renderManifests, valueArguments } from '../test/helm.ts';
import { findManifest, podOf, type Manifest, type NetworkRule } from '../test/manifest.ts';

const NAME = 'tradewind-operator';
const alone = (values: Record<string, unknown>) => parseManifests(renderChart('operator', ...valueArguments(values)));
const podIn = (manifests: Manifest[]) => podOf(findManifest(manifests, 'Deployment', NAME))!;
const policyIn = (manifests: Manifest[], name = NAME) =>
  findManifest<Record<'ingress' | 'egress', NetworkRule[]>>(manifests, 'NetworkPolicy', name).spec;
const tcp = (...ports: number[]) => ({ ports: ports.map((port) => ({ port, protocol: 'TCP' })) });

/** Values that exist both for the operator and in `global`, each marked with a word. */
const marked = (word: string) => ({
  nodeSelector: { pool: word },
  tolerations: [{ key: word, operator: 'Exists' }],
  affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: word }] } },
  priorityClassName: word,
  topologySpreadConstraints: [{ topologyKey: word, maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway' }],
  env: [{ name: 'MARK', value: word }],
  envFrom: [{ configMapRef: { name: word } }],
  volumes: [{ name: word, emptyDir: {} }],
  volumeMounts: [{ name: word, mountPath: `/${word}` }],
});

function expectScheduledBy(word: string, manifests: Manifest[]): void {
  const { nodeSelector, affinity, priorityClassName, tolerations, topologySpreadConstraints } = marked(word);
  const { metadata, spec } = podIn(manifests);
  expect(spec).toMatchObject({
    nodeSelector,
    affinity,
    priorityClassName,
    tolerations: [...tolerations, { tolerationSeconds: 30 }, { tolerationSeconds: 30 }],
    topologySpreadConstraints: [{ topologyKey: 'kubernetes.io/hostname' }, ...topologySpreadConstraints],
  });
  const { matchLabels } = spec.topologySpreadConstraints![1]!.labelSelector as { matchLabels: Record<string, string> };
  expect(metadata.labels).toMatchObject(matchLabels);
  expect(spec.containers[0]!.env!.filter(({ name }) => name === 'MARK')).toEqual(marked(word).env);
}

describeWith('helm', () => {
  test("the operator follows the platform's global values", () => {
    const dns = [{ namespaceSelector: { matchLabels: { name: 'dns' } } }];
    const networkPolicy = { ingress: [tcp(15008)], egress: [tcp(15009)], apiServerPorts: [8443] };
    const global = { ...marked('all'), networkPolicy, dns: { peers: dns }, rabbitmq: { port: 5673 } };
    const manifests = renderManifests([], ...valueArguments({ 'resilience.enabled': true, global }));
    expectScheduledBy('all', manifests);
    expect(podIn(manifests).spec).toMatchObject({
      volumes: [{ name: 'all' }, { name: 'authorities' }],
      containers: [{ envFrom: global.envFrom, volumeMounts: [{ name: 'authorities' }, { name: 'all' }] }],
    });
    const { ingress, egress } = policyIn(manifests);
    expect(ingress).toContainEqual(tcp(15008));
    expect(egress).toEqual(expect.arrayContaining([tcp(15009), tcp(8443), tcp(5671, 15671, 5673)]));
    expect(egress[0]!.to).toEqual(dns);
    expect(policyIn(manifests, 'kafka').egress).toContainEqual(tcp(8443));
    expect(JSON.stringify(manifests.filter(({ kind }) => kind === 'NetworkPolicy'))).not.toContain('6443');
  });

  test('a priority becomes a PriorityClass of its own, unless the values name one', () => {
    const classesIn = (manifests: Manifest[]) => manifests.filter(({ kind }) => kind === 'PriorityClass');
    const own = alone({ priority: 1_000_000 });
    expect(classesIn(own)).toMatchObject([
      { metadata: { name: podIn(own).spec.priorityClassName }, value: 1_000_000, preemptionPolicy: 'Never' },
    ]);
    expect(podIn(own).spec.priorityClassName).toMatch(/\.tradewind-operator\.1000000$/);
    for (const named of [{ priorityClassName: 'mine' }, { global: { priorityClassName: 'mine' } }]) {
      const manifests = alone({ priority: 1_000_000, ...named });
      expect([classesIn(manifests), podIn(manifests).spec.priorityClassName]).toEqual([[], 'mine']);
    }
    expect(classesIn(alone({}))).toEqual([]);
  });

  test("production's values damp each scaled service, and prepare the operator for a full node", () => {
    const own = valueArguments({ 'resilience.services.inventory.damping.rememberSeconds': 0 });
    const specsIn = (manifests: Manifest[]) =>
      ['orders', 'inventory'].map(
        (name) => findManifest<{ damping?: object }>(manifests, 'ResilientService', name).spec.damping,
      );
    const manifests = renderManifests(['values-production.yaml', 'values-scaling.yaml'], ...own);
    expect(specsIn(manifests)).toEqual([{}, { rememberSeconds: 0 }]);
    expect(podIn(manifests).spec).toMatchObject({
      priorityClassName: expect.any(String),
      containers: [
        {
          env: expect.arrayContaining([{ name: 'LEASE_SECONDS', value: '15' }]),
          resources: { requests: { cpu: '250m' } },
        },
      ],
    });
    expect(specsIn(renderManifests(['values-scaling.yaml']))).toEqual([undefined, undefined]);
  });

  test('its own values replace global ones for scheduling, and add to them otherwise', () => {
    const network = { ingress: [tcp(1)], egress: [tcp(2)] };
    const manifests = alone({ ...marked('own'), network, global: marked('all') });
    expectScheduledBy('own', manifests);
    expect(podIn(manifests).spec).toMatchObject({
      volumes: [{ name: 'all' }, { name: 'own' }],
      containers: [{ envFrom: [...marked('all').envFrom, ...marked('own').envFrom] }],
    });
    expect(policyIn(manifests).ingress).toContainEqual(tcp(1));
    expect(policyIn(manifests).egress).toEqual(expect.arrayContaining([tcp(2), tcp(443, 6443)]));
  });

  test("a variable of env goes before the chart's, and the chart's before one of global.env", () => {
    const variables = (...names: string[]) => names.map((name) => ({ name, value: '7' }));
    const manifests = alone({ env: variables('MALLOC_ARENA_MAX'), 'global.env': variables('LOG_LEVEL', 'ADMIN_PORT') });
    const { env = [] } = podIn(manifests).spec.containers[0]!;
    expect(env.filter(({ name }) => /MALLOC|LOG_LEVEL|ADMIN_PORT/.test(name))).toEqual([
      { name: 'LOG_LEVEL', value: 'info' },
      { name: 'MALLOC_ARENA_MAX', value: '7' },
    ]);
  });

  test('labels, annotations, the command and a low limit of CPU reach the Deployment', () => {
    const manifests = alone({
      podLabels: { team: 'shop' },
      podAnnotations: { 'linkerd.io/inject': 'enabled' },
      deploymentAnnotations: { reload: 'true' },
      command: ['tini'],
      args: ['node'],
      spread: 'DoNotSchedule',
      minReadySeconds: 4,
      'resources.limits.cpu': '10m',
    });
    expect(findManifest(manifests, 'Deployment', NAME)).toMatchObject({
      metadata: { annotations: { reload: 'true' } },
      spec: { minReadySeconds: 4 },
    });
    expect(podIn(manifests)).toMatchObject({
      metadata: { labels: { team: 'shop' }, annotations: { 'linkerd.io/inject': 'enabled' } },
      spec: {
        topologySpreadConstraints: [{ whenUnsatisfiable: 'DoNotSchedule' }],
        containers: [{ command: ['tini'], args: ['node'], resources: { requests: { cpu: '10m' } } }],
      },
    });
  });

  test('a ServiceAccount of your own gets the rights', () => {
    const manifests = alone({ serviceAccount: { create: false, name: 'mine' } });
    expect(manifests.map(({ kind }) => kind)).not.toContain('ServiceAccount');
    expect(podIn(manifests).spec).toMatchObject({ serviceAccountName: 'mine', automountServiceAccountToken: true });
    expect(findManifest(manifests, 'RoleBinding', NAME)).toMatchObject({ subjects: [{ name: 'mine' }] });
  });

  test('a parent chart may add its own global values, and a condition', () => {
    expect(alone({ enabled: true, 'global.company': 'shop' })).toEqual(alone({}));
  });

  test('quoted flags and ports, and any interval of Prometheus, work', () => {
    const given = (on: unknown, port: unknown) => ({
      'kafka.tls': on,
      rabbitmq: { secret: 'mine', ports: [port] },
      monitor: { enabled: on, interval: '1m30s' },
      'global.monitoring.enabled': true,
    });
    expect(alone(given('true', '5671'))).toEqual(alone(given(true, 5671)));
  });

  test.each([
    [{ replicas: 'two' }, 'replicas'],
    [{ team: 'shop' }, 'team'],
    [{ 'kafka.topic': 'a' }, 'topic'],
    [{ 'global.networkPolicy.apiServerPorts': [] }, 'apiServerPorts'],
    [{ env: [{ name: 'ADMIN_PORT', value: '1' }] }, 'env cannot change ADMIN_PORT'],
    [{ podLabels: { 'app.kubernetes.io/name': 'other' } }, 'podLabels cannot change app.kubernetes.io/name'],
  ])('%j is refused', (values, cause) => {
    expect(() => alone(values)).toThrow(cause);
  });
});

describeWith('helm', () => {
  const rulesOf = (manifests: Manifest[]) =>
    manifests.flatMap((each) =>
      each.kind === 'Role' ? (JSON.stringify(each).match(/\{[^{]*"replicasets"|"resourceNames":[^\]]*\]/g) ?? []) : [],
    );

  test('only those who ask for a canary grant its rights, and for the named Deployments', () => {
    const granted = (name: string) => [`"resourceNames":["${name}"]`, expect.stringContaining('replicasets')];
    expect(rulesOf(alone({}))).toEqual([]);
    expect(rulesOf(alone({ canaries: ['web'] }))).toEqual(granted('web'));
    const platform = renderManifests(
      [],
      ...valueArguments({ resilience: { enabled: true, services: { orders: { canary: {} } } } }),
    );
    expect(rulesOf(platform)).toEqual(expect.arrayContaining(granted('orders')));
    expect(policyIn(platform, 'orders-operator').ingress).toEqual([expect.objectContaining(tcp(9090))]);
  });
});
