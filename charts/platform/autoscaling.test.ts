import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { runHelm, renderManifests } from '../test/helm.ts';
import { findManifest, type Manifest } from '../test/manifest.ts';

describeWith('helm', () => {
  const alertsOf = (manifests: Manifest[]) =>
    JSON.stringify(findManifest(manifests, 'PrometheusRule', 'tradewind').spec);

  test.each(['orders.replicas=null', 'orders.autoscaling.enabled=true'])(
    'with %s the number of pods is left to an autoscaler, and budget and alerts stay',
    (value) => {
      const manifests = renderManifests([], '--set', value);
      expect(findManifest(manifests, 'Deployment', 'orders').spec).not.toHaveProperty('replicas');
      expect(findManifest(manifests, 'PodDisruptionBudget', 'orders').spec).toMatchObject({ maxUnavailable: 1 });
      expect(alertsOf(manifests)).toBe(alertsOf(renderManifests()));
    },
  );

  test('the autoscaler aims at what is said, and at nothing else', () => {
    const { spec } = findManifest(
      renderManifests(
        [],
        '--set',
        'orders.autoscaling.enabled=true,orders.autoscaling.maxReplicas=9,orders.autoscaling.targetMemoryUtilizationPercentage=80',
      ),
      'HorizontalPodAutoscaler',
      'orders',
    );
    const use = (name: string, averageUtilization: number) => ({
      type: 'Resource',
      resource: { name, target: { type: 'Utilization', averageUtilization } },
    });
    expect(spec).toEqual({
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'orders' },
      minReplicas: 2,
      maxReplicas: 9,
      metrics: [use('cpu', 75), use('memory', 80)],
    });
  });

  test('there is none by itself, and none that could not be', () => {
    expect(
      renderManifests(['values-production.yaml']).filter(({ kind }) => kind === 'HorizontalPodAutoscaler'),
    ).toEqual([]);
    expect(
      runHelm('template', [], '--set', 'orders.autoscaling.enabled=true,orders.autoscaling.maxReplicas=1'),
    ).toMatchObject({ ok: false, complaint: expect.stringContaining('orders: autoscaling.minReplicas is more than') });
  });
});
