import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describeWith } from '../../test/describe-with.ts';
import { parseManifests, renderManifests } from '../test/helm.ts';
import { findManifest, podOf, type Manifest, type NetworkRule } from '../test/manifest.ts';

const root = path.resolve(import.meta.dirname, '../..');
const readManifests = (name: string) =>
  parseManifests(readFileSync(path.join(root, 'k8s/cloudnative-pg', name), 'utf8'));

interface Cluster {
  managed: { roles: { name: string; passwordSecret: { name: string } }[] };
  postgresql: { pg_hba: string[] };
}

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

  test("CloudNativePG's cluster has the role, the password and the database of every connection string", () => {
    const manifests = renderManifests([], '--values', path.join(root, 'k8s/values/cloudnative-pg.yaml'));
    const secrets = new Map(
      manifests.flatMap(({ metadata, stringData }) => (stringData ? [[metadata.name, stringData]] : [])),
    );
    const { managed, postgresql } = findManifest<Cluster>(readManifests('cluster.yaml'), 'Cluster', 'database').spec;
    const databases = readManifests('databases.yaml').map(({ spec }) => spec);
    const urls = [...secrets.values()].flatMap(Object.values).filter((text: string) => text.startsWith('postgres://'));
    expect(urls).toHaveLength(2 * databases.length); // Each database has a URL for its owner and one for the ledger.
    for (const { username, password, host, pathname } of urls.map((url: string) => new URL(url))) {
      const [role, name] = [managed.roles.find((each) => each.name === username), pathname.slice(1)];
      expect([host, secrets.get(role?.passwordSecret.name ?? '')]).toEqual([
        'database-rw:5432',
        { username, password },
      ]);
      expect(databases).toContainEqual(
        expect.objectContaining(username === 'ledger' ? { name } : { name, owner: username }),
      );
      const admits = new RegExp(`^hostssl (${name === username ? 'sameuser all' : `(all|${name}) ${username}`}) `);
      expect(postgresql.pg_hba).toContainEqual(expect.stringMatching(admits));
    }
  });

  test('the database of personal keys exists only where names are sealed, and only customers may read a key', () => {
    const sqlOf = (manifests: Manifest[]) => findManifest(manifests, 'ConfigMap', 'postgres').data?.['databases.sql'];
    expect(sqlOf(renderManifests())).not.toContain('personal_keys');
    const manifests = renderManifests([], '--values', path.join(root, 'k8s/values/sealed-names.yaml'));
    expect(sqlOf(manifests)?.match(/^grant .*personal_keys.*/gm)).toEqual([
      'grant connect on database personal_keys to ledger;',
      'grant personal_keys to customers;',
    ]);
    expect(findManifest(manifests, 'Secret', 'customers-credentials').stringData?.['PERSONAL_KEYS_URL']).toMatch(
      /^postgres:\/\/customers:.*\/personal_keys\?/,
    );
  });

  test("the pods that may reach CloudNativePG's cluster of keys are those that it admits", () => {
    const files = ['cloudnative-pg', 'sealed-names-cloudnative-pg'].map((name) =>
      path.join(root, `k8s/values/${name}.yaml`),
    );
    const reaching = renderManifests([], ...files.flatMap((file) => ['--values', file]))
      .filter(({ kind, spec }) => kind === 'NetworkPolicy' && JSON.stringify(spec).includes('personal-keys'))
      .map(({ metadata }) => metadata.name);
    expect(reaching.toSorted()).toEqual(['console', 'customers', 'ledger']);
    expect(JSON.stringify(readManifests('personal-keys/cluster.yaml'))).toContain(
      '"values":["customers","ledger","console"]',
    );
  });

  test('each of a list of hosts gets the port', () => {
    const manifests = renderManifests([], '--set', 'postgres.enabled=false,global.postgres.host=one\\, two');
    expect(findManifest(manifests, 'Secret', 'orders-credentials').stringData?.['DATABASE_URL']).toContain(
      '@one:5432,two:5432/orders?',
    );
  });
});
