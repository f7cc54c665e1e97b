import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { renderManifests, valueArguments } from '../test/helm.ts';
import { findManifest, podOf, type Manifest } from '../test/manifest.ts';
import { mountedFiles } from '../test/mounted.ts';

const serversOf = (manifests: Manifest[]) =>
  ['postgres', 'rabbitmq'].map((name) => podOf(findManifest(manifests, 'StatefulSet', name)));

describeWith('helm', () => {
  test("other passwords, certificates and databases leave the servers' pods as they are", () => {
    // Without a cluster, each rendering generates all Secrets anew. Only a new Erlang cookie needs a restart.
    const cookie = { 'global.secrets.existing': ['rabbitmq-admin'] };
    const more = { 'customers.databases.PERSONAL_KEYS_URL': 'personal_keys' };
    expect(serversOf(renderManifests([], ...valueArguments({ ...cookie, ...more })))).toEqual(
      serversOf(renderManifests([], ...valueArguments(cookie))),
    );
  });

  test("a server's start takes the passwords of existing Secrets as it takes generated ones", () => {
    const generated = renderManifests();
    const secrets = generated.filter(({ kind }) => kind === 'Secret');
    const withoutCopies = secrets.map((each) =>
      each.metadata.name.endsWith('-passwords') ? { ...each, data: {} } : each,
    );
    const existing = [...renderManifests([], '--set', 'global.secrets.existing={*}'), ...withoutCopies];
    for (const server of ['postgres', 'rabbitmq'] as const)
      expect(mountedFiles(existing, server)).toEqual(mountedFiles(generated, server));
  });

  test('without mountInServers, only the Job reads the passwords of existing Secrets', () => {
    const manifests = renderManifests([], '--set', 'global.secrets.existing={*},global.secrets.mountInServers=false');
    expect(JSON.stringify(serversOf(manifests))).not.toContain('-credentials');
    const fileOf = (server: string, file: string) => findManifest(manifests, 'ConfigMap', server).data![file]!;
    expect(fileOf('postgres', 'databases.sql')).not.toContain('password');
    expect(JSON.parse(fileOf('rabbitmq', 'definitions.json'))).toMatchObject({
      users: [{ name: 'admin' }],
      permissions: [{ user: 'admin' }],
      topic_permissions: [],
    });
    const job = manifests.find(({ kind, metadata }) => kind === 'Job' && metadata.name.includes('-accounts-'))!;
    for (const file of ['postgres/ledger', 'postgres/order-history', 'rabbitmq/operator', 'rabbitmq/orders'])
      expect(JSON.stringify(podOf(job)?.spec.volumes)).toContain(file);
  });
});
