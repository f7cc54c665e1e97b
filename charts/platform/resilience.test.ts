import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { renderManifests, runHelm, valueArguments } from '../test/helm.ts';
import { findManifest, podOf, type NetworkRule } from '../test/manifest.ts';

describeWith('helm', () => {
  const render = (services: object) =>
    renderManifests([], ...valueArguments({ resilience: { enabled: true, services } }));

  test('a service whose health is looked after lets the operator ask its pods, and nobody else does', () => {
    const manifests = render({ orders: { health: { silentForMs: 900 } } });
    expect(findManifest(manifests, 'ResilientService', 'orders').spec).toEqual({
      deployment: 'orders',
      health: { silentForMs: 900 },
    });
    const { spec } = findManifest<{ podSelector: { matchLabels: object }; ingress: NetworkRule[] }>(
      manifests,
      'NetworkPolicy',
      'orders-operator',
    );
    const labelsOf = (name: string) => podOf(findManifest(manifests, 'Deployment', name))?.metadata.labels;
    expect(labelsOf('orders')).toMatchObject(spec.podSelector.matchLabels);
    expect(spec.ingress).toEqual([
      { from: [{ podSelector: { matchLabels: expect.anything() } }], ports: [{ port: 9090, protocol: 'TCP' }] },
    ]);
    const [operator] = spec.ingress[0]!.from!;
    expect(labelsOf('tradewind-operator')).toMatchObject(operator!.podSelector!.matchLabels!);
    const policies = manifests.filter(({ kind }) => kind === 'NetworkPolicy').map(({ metadata }) => metadata.name);
    expect(policies.filter((name) => name.endsWith('-operator')).sort()).toEqual([
      'orders-operator',
      'tradewind-operator',
    ]);
  });

  test('only signals need the number of pods to be theirs', () => {
    const signals = [{ kafkaLag: { group: 'any', perReplica: 1 } }];
    const services = { orders: { maxReplicas: 2, signals } };
    const values = valueArguments({ resilience: { enabled: true, services } });
    expect(runHelm('template', [], ...values)).toMatchObject({
      ok: false,
      complaint: expect.stringContaining('orders.replicas to be null'),
    });
  });
});
