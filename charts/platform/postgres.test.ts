import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describeWith } from '../../test/harness/describe-with.ts';
import { findRefusedLogins } from '../test/find-refused-logins.ts';
import { parseManifests, renderManifests } from '../test/helm.ts';
import { findManifest, podOf, type Manifest, type NetworkRule } from '../test/manifest.ts';

const root = path.resolve(import.meta.dirname, '../..');
const readManifests = (name: string) =>
  parseManifests(readFileSync(path.join(root, 'k8s/cloudnative-pg', name), 'utf8'));

describeWith('helm', () => {
  const containersOf = (manifests: Manifest[]) =>
    podOf(findManifest(manifests, 'StatefulSet', 'postgres'))?.spec.containers.map(({ name }) => name);

  test('PostgreSQL has an exporter where that is wanted, and Prometheus finds and reaches it', () => {
    expect(containersOf(renderManifests())).toEqual(['postgres']);
    const manifests = renderManifests([], '--set', 'postgres.metrics=true');
    expect(containersOf(manifests)).toEqual(['postgres', 'exporter']);
    const service = findManifest<{ ports: object[] }>(manifests, 'Service', 'postgres');
    const monitor = findManifest<{ selector: { matchLabels: Record<string, string> } }>(
      manifests,
      'ServiceMonitor',
      'postgres',
    );
    expect(service.metadata.labels).toMatchObject(monitor.spec.selector.matchLabels);
    expect(service.spec.ports).toContainEqual({ name: 'prometheus', port: 9187, targetPort: 'prometheus' });
    const { ingress } = findManifest<{ ingress: NetworkRule[] }>(manifests, 'NetworkPolicy', 'postgres').spec;
    expect(ingress.flatMap(({ ports = [] }) => ports)).toContainEqual({ port: 9187, protocol: 'TCP' });
  });

  test('k8s/cloudnative-pg has the role, the password and the database of every connection string', () => {
    const manifests = renderManifests([], '--values', path.join(root, 'k8s/values/cloudnative-pg.yaml'));
    const refused = findRefusedLogins([...manifests, ...['cluster.yaml', 'databases.yaml'].flatMap(readManifests)]);
    // The values give each pod another URL for the keys, whose cluster the next tests check.
    expect(refused.filter((url) => !url.includes('/personal_keys?'))).toEqual([]);
  });

  test('only customers may read a key in the database of personal keys', () => {
    const sqlOf = (manifests: Manifest[]) => findManifest(manifests, 'ConfigMap', 'postgres').data?.['databases.sql'];
    const manifests = renderManifests();
    expect(sqlOf(manifests)?.match(/^grant .*personal_keys.*/gm)).toEqual([
      'grant connect on database personal_keys to ledger;',
      'grant personal_keys to customers;',
    ]);
    expect(findManifest(manifests, 'Secret', 'customers-credentials').stringData?.['PERSONAL_KEYS_URL']).toMatch(
      /^postgres:\/\/customers:.*\/personal_keys\?/,
    );
  });

  test("the pods that may reach CloudNativePG's cluster of keys are those that it admits", () => {
    const reaching = renderManifests([], '--values', path.join(root, 'k8s/values/cloudnative-pg.yaml'))
      .filter(({ kind, spec }) => kind === 'NetworkPolicy' && JSON.stringify(spec).includes('personal-keys'))
      .map(({ metadata }) => metadata.name);
    expect(reaching.toSorted()).toEqual(['console', 'customers', 'ledger', 'operator', 'recover']);
    expect(
      JSON.stringify(readManifests('personal-keys/cluster.yaml')).match(/(?<=io\/name":")(?!prometheus)\w+/g),
    ).toEqual(reaching.toSorted());
  });

  test('each of a list of hosts gets the port', () => {
    const manifests = renderManifests([], '--set', 'postgres.enabled=false,global.postgres.host=one\\, two');
    expect(findManifest(manifests, 'Secret', 'orders-credentials').stringData?.['DATABASE_URL']).toContain(
      '@one:5432,two:5432/orders?',
    );
  });
});
