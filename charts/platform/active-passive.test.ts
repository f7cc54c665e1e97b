import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { renderManifests, runHelm } from '../test/helm.ts';
import { findManifest } from '../test/manifest.ts';

describeWith('helm', () => {
  const ROLE = { 'tradewind.dev/role': 'active' };
  const render = (...values: string[]) =>
    renderManifests([], '--set', ['gateway.activePassive=true', 'resilience.enabled=true', ...values].join());

  test('clients of an active-passive gateway reach only its active pod, and Prometheus reaches all', () => {
    const manifests = render('gateway.service.type=NodePort');
    for (const name of ['gateway', 'gateway-headless', 'gateway-external'])
      expect(findManifest(manifests, 'Service', name).spec).toMatchObject({ selector: ROLE });
    const monitored = findManifest(manifests, 'Service', 'gateway-admin');
    expect(monitored.spec?.['selector']).not.toHaveProperty('tradewind.dev/role');
    expect(monitored.metadata.labels).toMatchObject(
      (findManifest(manifests, 'ServiceMonitor', 'gateway').spec as { selector: { matchLabels: object } }).selector
        .matchLabels,
    );
  });

  test('the operator chooses the pod, may ask all, and does what else is wanted for the gateway', () => {
    const manifests = render('resilience.services.gateway.health.silentForMs=900');
    expect(findManifest(manifests, 'ResilientService', 'gateway').spec).toEqual({
      deployment: 'gateway',
      failover: {},
      health: { silentForMs: 900 },
    });
    expect(findManifest(render(), 'NetworkPolicy', 'gateway-operator').spec).toMatchObject({
      ingress: [{ ports: [{ port: 9090 }] }],
    });
  });

  test('without the operator it is refused', () => {
    expect(runHelm('template', [], '--set', 'gateway.activePassive=true')).toMatchObject({
      ok: false,
      complaint: expect.stringContaining('gateway.activePassive needs resilience.enabled'),
    });
  });

  test('a label of its own is refused, since the Service would lead nowhere', () => {
    const values = 'resilience.enabled=true,gateway.activePassive=true,resilience.services.gateway.failover.label=mine';
    expect(runHelm('template', [], '--set', values)).toMatchObject({
      complaint: expect.stringContaining('resilience.services.gateway.failover.label'),
    });
  });
});
