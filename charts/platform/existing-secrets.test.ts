import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { runHelm, parseManifests, renderChart } from '../test/helm.ts';
import { podOf, type Manifest } from '../test/manifest.ts';

const ALL = ['--set', 'global.secrets.existing={*}'];
const secretsOf = (manifests: Manifest[]) => manifests.filter(({ kind }) => kind === 'Secret');

/** Returns every Secret that a pod reads, with the keys it needs. */
function readBy(manifests: Manifest[]): string[] {
  interface Source {
    secret?: { name: string; items?: { key: string }[] };
  }
  const read = manifests
    .flatMap((manifest) => podOf(manifest)?.spec ?? [])
    .flatMap(({ containers, volumes = [] }) => [
      ...containers.flatMap(({ env = [] }) => env.flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? [])),
      ...volumes
        .flatMap((volume) => (volume['projected'] as { sources: Source[] } | undefined)?.sources ?? [])
        .flatMap(({ secret }) => secret?.items?.map(({ key }) => ({ name: secret.name, key })) ?? []),
    ]);
  return [...new Set(read.map(({ name, key }) => `${name}/${key}`))].sort();
}

describeWith('helm', () => {
  test("where all Secrets are somebody else's, two renderings without the cluster are the same", () => {
    const named = [...ALL, '--set', 'orders.credentials.rabbitmq=mine'];
    const [one, other] = [
      runHelm('template', ['values-production.yaml'], ...named),
      runHelm('template', ['values-production.yaml'], ...named),
    ];
    expect(one.complaint).toBe('');
    expect(one.out).toBe(other.out);
    expect(secretsOf(parseManifests(one.out))).toEqual([]);
  });

  test('a service by itself, too', () => {
    const alone = () =>
      renderChart(
        'service',
        '--set',
        'name=orders,kafka=true,rabbitmq=true,databases.DATABASE_URL=orders,migration.enabled=true',
        ...ALL,
      );
    expect(alone()).toBe(alone());
    expect(readBy(parseManifests(alone()))).toContain('orders-credentials/DATABASE_URL');
  });

  test("the Secrets can be made once, by the charts themselves, and hold all that pods read but for Strimzi's", () => {
    const made = secretsOf(
      parseManifests(
        runHelm(
          'template',
          [],
          '--show-only',
          'templates/secrets.yaml',
          '--show-only',
          'charts/*/templates/credentials.yaml',
        ).out,
      ),
    );
    const keys = new Set(
      made.flatMap(({ metadata: { name }, data, stringData }) =>
        Object.keys({ ...data, ...stringData }).map((key) => `${name}/${key}`),
      ),
    );
    const missing = readBy(parseManifests(runHelm('template', [], ...ALL).out)).filter((each) => !keys.has(each));
    const kafkaUsers = [
      'customers',
      'inventory',
      'ledger',
      'notifications',
      'operator',
      'order-history',
      'orders',
      'payments',
      'recover',
    ];
    // The second key exists only during a rotation.
    const others = ['kafka-cluster-ca-cert/ca.crt', 'callers/accepted'];
    expect(missing).toEqual([...kafkaUsers.map((user) => `${user}/password`), ...others].sort());
  });

  test('one by one, too: each that is named is left out, by whatever name a service has it', () => {
    const names = (...args: string[]) =>
      secretsOf(parseManifests(runHelm('template', [], ...args).out)).map(({ metadata }) => metadata.name);
    const all = names();
    const named = ['identity', 'postgres-admin', 'rabbitmq-tls', 'orders-credentials'];
    expect(names('--set', `global.secrets.existing={${named.join(',')}}`)).toEqual(
      all.filter((name) => !named.includes(name)),
    );
    const manifests = parseManifests(
      runHelm('template', [], '--set', 'orders.credentials.rabbitmq=mine,orders.credentials.postgres=mine').out,
    );
    expect(readBy(manifests)).toEqual(
      expect.arrayContaining([
        'mine/RABBITMQ_URL',
        'mine/rabbitmq-password',
        'mine/DATABASE_URL',
        'mine/postgres-password',
      ]),
    );
    expect(secretsOf(manifests).map(({ metadata }) => metadata.name)).not.toContain('orders-credentials');
  });

  test('a Secret that no chart makes is a typo, and a user without the Secret of its service is told which value is missing', () => {
    expect(runHelm('template', [], '--set', 'global.secrets.existing={order-credentials}')).toMatchObject({
      ok: false,
      complaint: expect.stringMatching(/no Secret order-credentials, but callers, .*orders-credentials/),
    });
    expect(runHelm('template', [], '--set', 'ledger.credentials.postgres=mine')).toMatchObject({
      ok: false,
      complaint: expect.stringMatching(/(console|operator)\.credentials\.postgres is missing/),
    });
    expect(
      runHelm(
        'template',
        [],
        '--set',
        'ledger.credentials.postgres=mine,console.credentials.postgres=mine,operator.credentials.postgres=mine',
      ).ok,
    ).toBe(true);
  });

  test('an authority that cannot be asked for signs nothing, and that is said', () => {
    expect(runHelm('template', [], '--set', 'global.secrets.existing={servers-authority}')).toMatchObject({
      ok: false,
      complaint: expect.stringContaining('name servers-ca, postgres-tls and rabbitmq-tls too'),
    });
    expect(
      runHelm(
        'template',
        [],
        '--set',
        'global.secrets.existing={servers-authority,servers-ca,postgres-tls,rabbitmq-tls}',
      ).ok,
    ).toBe(true);
  });

  test('what changes the tables runs with the rest in Argo CD, whose first sync has no account and no database before', () => {
    const jobs = parseManifests(runHelm('template').out).filter(({ kind }) => kind === 'Job');
    expect(jobs.map(({ metadata }) => metadata.annotations!['argocd.argoproj.io/hook'])).toEqual(
      jobs.map(() => 'Sync'),
    );
  });
});
