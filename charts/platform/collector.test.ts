import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { serviceNames } from '../../test/harness/shop-processes.ts';
import { describeWith } from '../../test/harness/describe-with.ts';
import { renderManifests, runHelm, valueArguments } from '../test/helm.ts';
import { findManifest, podOf, type Manifest, type NetworkRule } from '../test/manifest.ts';

interface Policy {
  ingress: NetworkRule[];
  egress: NetworkRule[];
}

const SENDERS = [...serviceNames, 'console'].sort();
const ENDPOINT = 'OTEL_EXPORTER_OTLP_ENDPOINT';

/** Returns the trace endpoint of each workload. */
const endpointsOf = (manifests: Manifest[]) =>
  Object.fromEntries(
    manifests.flatMap((manifest) => {
      const endpoint = podOf(manifest)?.spec.containers[0]?.env?.find(({ name }) => name === ENDPOINT)?.value;
      return endpoint === undefined ? [] : [[manifest.metadata.name, endpoint]];
    }),
  );
const all = (endpoint: string) => Object.fromEntries(SENDERS.map((name) => [name, endpoint]));

const policyOf = (manifests: Manifest[], name: string) => findManifest<Policy>(manifests, 'NetworkPolicy', name).spec;
/** Lists the pods that network rules refer to, each with the port. */
const peersOf = (rules: NetworkRule[]) =>
  rules
    .flatMap(({ from, to, ports = [] }) =>
      (from ?? to ?? []).flatMap(({ podSelector }) =>
        ports.map(({ port }) => `${podSelector?.matchLabels?.['app.kubernetes.io/name']}:${port}`),
      ),
    )
    .sort();

describeWith('helm', () => {
  const traced = () => renderManifests(['values-traces.yaml']);

  test('unless it is wanted, there is no collector, and nobody sends traces', () => {
    expect(endpointsOf(renderManifests())).toEqual({});
    expect(renderManifests().filter(({ metadata }) => /collector|traces/.test(metadata.name))).toEqual([]);
  });

  test('one value makes all services send their traces to a collector, and lets them', () => {
    expect(endpointsOf(traced())).toEqual(all('http://collector:4318'));
    for (const name of SENDERS) expect(peersOf(policyOf(traced(), name).egress)).toContain('collector:4318');
    expect(peersOf(policyOf(traced(), 'collector').ingress)).toEqual(SENDERS.map((name) => `${name}:4318`));
  });

  test("the collector reaches the console's port for traces, and not the one with an operator's token", () => {
    expect(peersOf(policyOf(traced(), 'collector').egress)).toEqual(['console:4318']);
    expect(peersOf(policyOf(traced(), 'console').ingress)).toEqual([
      'collector:4318',
      'console:4318',
      'gateway:8080',
      'prometheus:9090',
    ]);
    expect(peersOf(policyOf(traced(), 'console').egress)).toContain('console:4318');
    expect(peersOf(policyOf(renderManifests(), 'console').ingress)).toEqual(['gateway:8080', 'prometheus:9090']);
  });

  test('a collector of yours takes its place', () => {
    const endpoint = 'https://otlp.example.org';
    const peers = [{ ipBlock: { cidr: '192.0.2.0/24' } }];
    const enabled = { 'global.traces.enabled': true, 'global.traces.endpoint': endpoint };
    const manifests = renderManifests([], ...valueArguments(enabled));
    expect(endpointsOf(manifests)).toEqual(all(endpoint));
    expect(manifests.filter(({ metadata }) => /collector|traces/.test(metadata.name))).toEqual([]);
    const ports = [{ port: 443, protocol: 'TCP' }];
    expect(policyOf(manifests, 'orders').egress).toContainEqual({ ports });
    const narrow = renderManifests([], ...valueArguments({ ...enabled, 'global.traces.peers': peers }));
    expect(policyOf(narrow, 'orders').egress).toContainEqual({ ports, to: peers });
  });

  test("a collector that OpenTelemetry's variables name can be reached, and HTTP's settings arrive", () => {
    const manifests = renderManifests(
      [],
      ...valueArguments({
        'global.env': [{ name: ENDPOINT, value: 'http://$(NODE_IP):4317' }],
        'orders.env': [{ name: 'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT', value: 'https://otlp.example.org/v1/traces' }],
        'payments.network.egress': [{ ports: [{ port: 1, protocol: 'TCP' }] }],
        'gateway.settings.KEEP_ALIVE_TIMEOUT_MS': 620_000,
        'orders.settings.IDEMPOTENCY_KEYS_KEPT': '7d',
      }),
    );
    const toPort = (port: number) => ({ ports: [{ port, protocol: 'TCP' }] });
    expect(policyOf(manifests, 'customers').egress).toContainEqual(toPort(4317));
    expect(policyOf(manifests, 'orders').egress).toContainEqual(toPort(443));
    for (const name of ['orders', 'payments'])
      expect(policyOf(manifests, name).egress).not.toContainEqual(toPort(4317));
    const envOf = (name: string) => podOf(findManifest(manifests, 'Deployment', name))!.spec.containers[0]!.env;
    expect(envOf('gateway')).toContainEqual({ name: 'KEEP_ALIVE_TIMEOUT_MS', value: '620000' });
    expect(envOf('orders')).toContainEqual({ name: 'IDEMPOTENCY_KEYS_KEPT', value: '7d' });
  });

  test.each([
    ['global.traces.endpoint=http://alloy:4318', 'unless global.traces.enabled is true'],
    ['collector.exporters.debug.verbosity=basic', 'there is a collector only if'],
  ])('%s alone would do nothing, and is refused', (value, said) => {
    expect(runHelm('template', [], '--set', value)).toMatchObject({
      ok: false,
      complaint: expect.stringContaining(said),
    });
  });

  test('what is kept goes to the console and to further destinations, which may need a key', () => {
    const tempo = { endpoint: 'https://tempo.example.org', headers: { authorization: '${env:KEY}' } };
    const env = [{ name: 'KEY', valueFrom: { secretKeyRef: { name: 'tempo', key: 'key' } } }];
    const manifests = renderManifests(
      ['values-traces.yaml'],
      ...valueArguments({ 'collector.exporters': { 'otlp_http/tempo': tempo }, 'collector.env': env }),
    );
    const { exporters, service } = parse(
      findManifest(manifests, 'ConfigMap', 'collector').data!['collector.yaml']!,
    ) as { exporters: Record<string, object>; service: { pipelines: { traces: { exporters: string[] } } } };
    expect(exporters).toMatchObject({ 'otlp_http/tempo': tempo });
    expect(service.pipelines.traces.exporters).toEqual(['otlp_http/console', 'otlp_http/tempo']);
    expect(podOf(findManifest(manifests, 'Deployment', 'collector'))!.spec.containers[0]!.env).toEqual(env);
  });
});
