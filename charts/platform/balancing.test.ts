import { expect, test } from '@jest/globals';
import { peerVariable } from '@tradewind/host/config.ts';
import { describeWith } from '../../test/harness/describe-with.ts';
import { accessOfProcess, serviceNames } from '../../test/harness/shop-processes.ts';
import { renderManifests, valueArguments } from '../test/helm.ts';
import { findManifest, podOf, type Manifest } from '../test/manifest.ts';

const asked = serviceNames.flatMap((caller) => accessOfProcess(caller).calls.map((service) => [caller, service]));

function addressOf(manifests: Manifest[], [caller = '', service = '']: string[]): string | undefined {
  const { env = [] } = podOf(findManifest(manifests, 'Deployment', caller))!.spec.containers[0]!;
  return env.find(({ name }) => name === peerVariable(service))?.value;
}

describeWith('helm', () => {
  test.each(asked)('%s asks %s at its ready pods, and at its Service while it can reach none of them', (...pair) => {
    const manifests = renderManifests();
    const [pods = '', service] = addressOf(manifests, pair)!.split(',');
    expect(service).toBe(`standby+http://${pair[1]}:8080`);
    const { hostname, port } = new URL(pods.replace('dns+', ''));
    const [name, namespace, ...domain] = hostname.split('.');
    expect([port, namespace, domain.join('.')]).toEqual(['8080', 'tradewind', 'svc.cluster.local.']);
    const { selector, ...headless } = findManifest(manifests, 'Service', name!).spec;
    expect(headless).toEqual({ clusterIP: 'None', ports: [{ name: 'http', port: 8080, targetPort: 'http' }] });
    expect(podOf(findManifest(manifests, 'Deployment', pair[1]!))!.metadata.labels).toMatchObject(selector as object);
  });

  test('Kubernetes spreads connections where that is wanted, and addresses of your own go first', () => {
    const plain = renderManifests([], ...valueArguments({ 'gateway.balances': false }));
    expect(addressOf(plain, ['gateway', 'orders'])).toBe('http://orders:8080');
    expect(addressOf(plain, ['orders', 'inventory'])).toMatch(/^dns/);
    const own = renderManifests([], ...valueArguments({ 'gateway.settings.ORDERS_URL': 'https://orders.example' }));
    expect(addressOf(own, ['gateway', 'orders'])).toBe('https://orders.example');
  });

  test('who knows a single address only is given that one', () => {
    expect(addressOf(renderManifests(), ['console', 'gateway'])).toBe('http://gateway:8080');
  });

  test('no two Services have one name, and Prometheus finds each pod by one of them', () => {
    const services = renderManifests().filter(({ kind }) => kind === 'Service');
    expect(new Set(services.map(({ metadata }) => metadata.name)).size).toBe(services.length);
    const { selector } = findManifest<{ selector: { matchLabels: object } }>(
      renderManifests(),
      'ServiceMonitor',
      'orders',
    ).spec;
    const found = services.filter(({ metadata: { labels = {} } }) =>
      Object.entries(selector.matchLabels).every(([label, value]) => labels[label] === value),
    );
    expect(found.map(({ metadata }) => metadata.name)).toEqual(['orders']);
  });
});
