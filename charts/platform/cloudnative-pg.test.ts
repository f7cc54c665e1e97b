import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { alertsOf, readRules, WITH_BACKUPS } from '../test/alert-rules.ts';
import { findBlocked } from '../test/find-blocked.ts';
import { findRefusedLogins } from '../test/find-refused-logins.ts';
import { findUnmadeSecrets } from '../test/find-unmade-secrets.ts';
import { ONE_DATABASE, renderManifests, runHelm } from '../test/helm.ts';
import { findManifest, type Manifest } from '../test/manifest.ts';
import { testAlerts } from '../test/promtool.ts';

const renderShop = () =>
  renderManifests(
    [],
    WITH_BACKUPS,
    '--set=global.postgres.ownClusters={order-history},postgres.backups.generations.database=3',
    '--set-json=postgres.backups.baseBackups={"database.1":"20300101T020000","database.2":"20300131T020000"}',
  );
const namesOf = (manifests: Manifest[], kind: string) =>
  manifests.flatMap((each) => (each.kind === kind ? each.metadata.name : []));

describeWith('helm', () => {
  test.each([
    ['services', renderShop, ['database', 'database-order-history', 'personal-keys']],
    ['serve', () => renderManifests([ONE_DATABASE], WITH_BACKUPS), ['database', 'personal-keys']],
  ])('as %s, each pod can reach its databases and log in', (_, render, clusters) => {
    const manifests = render();
    expect(namesOf(manifests, 'Cluster')).toEqual(clusters);
    expect([findRefusedLogins(manifests), findBlocked(manifests), findUnmadeSecrets(manifests)]).toEqual([[], [], []]);
    expect(JSON.stringify(manifests)).not.toMatch(/postgres-(admin|tls)/);
    expect(findRefusedLogins(manifests.filter(({ kind }) => kind !== 'DatabaseRole'))).not.toEqual([]);
  });

  test('only the holders and the readers of personal keys reach their cluster, whose backups end sooner', () => {
    const manifests = renderShop();
    const policy = JSON.stringify(findManifest(manifests, 'NetworkPolicy', 'personal-keys-for-tradewind').spec);
    expect(policy.match(/(?<=name":")\w+/g)).toEqual(['console', 'customers', 'ledger', 'operator', 'recover']);
    expect(
      ['database', 'personal-keys'].map((name) => findManifest(manifests, 'ObjectStore', name).spec),
    ).toMatchObject([{ retentionPolicy: '14d' }, { retentionPolicy: '5d' }]);
  });

  test.each([
    ['bucket=s3://b,postgres.backups.secret=', ['169.254.170.23/32', 'fd00:ec2::23/128']],
    ['bucket=gs://b,postgres.backups.secret=', ['169.254.169.252/32', '169.254.169.254/32']],
    ['bucket=gs://b,postgres.backups.secret=keys', null],
  ])("with %s, the instances reach only these agents for the pods' identity: %j", (values, addresses) => {
    const manifests = renderManifests([], WITH_BACKUPS, `--set=postgres.backups.${values}`);
    const policy = JSON.stringify(findManifest(manifests, 'NetworkPolicy', 'database-instances').spec);
    expect(policy.match(/(?<=cidr":")[^"]+/g)).toEqual(addresses);
  });

  test('standbys give up on a bucket soon, and restores do not', () => {
    const own = '--set-json=postgres.backups.sidecar.env=[{"name":"AWS_MAX_ATTEMPTS","value":"9"}]';
    const manifests = renderManifests([], WITH_BACKUPS, own);
    const [live, restore] = ['database', 'database.restore'].map((name) =>
      JSON.stringify(findManifest(manifests, 'ObjectStore', name).spec).match(
        /--read-timeout=\d+|s3:[^"]+|(?<="value":")\d+/g,
      ),
    );
    expect(live).toEqual([restore?.[0], '--read-timeout=2', '9', '2']);
    expect(restore).toEqual([expect.stringMatching(/^s3:/), '9']);
  });

  test('no cluster and no object store is pruned', () => {
    const kept = renderShop().filter(({ kind }) => /^(Cluster|ObjectStore)$/.test(kind));
    expect(kept.map(({ metadata }) => metadata.annotations?.['helm.sh/resource-policy'])).toEqual(
      Array(9).fill('keep'),
    );
  });

  test('a cluster starts from the generation before the one that it archives to, and from the base backup that is named for it', () => {
    expect(findManifest(renderShop(), 'Cluster', 'database').spec).toMatchObject({
      bootstrap: { recovery: { recoveryTarget: { backupID: '20300131T020000' } } },
      externalClusters: [
        { plugin: { parameters: { serverName: 'database.2', barmanObjectName: 'database.restore' } } },
      ],
      plugins: [{ parameters: { serverName: 'database.3' } }],
      postgresql: { parameters: { 'tradewind.generation': '3' } },
    });
  });

  test('with `next`, the cluster is made while the services stay on the pod', () => {
    const manifests = renderManifests([], '--set=global.postgres.next.cloudNativePG=true');
    expect(namesOf(manifests, 'StatefulSet')).toContain('postgres');
    expect(findManifest(manifests, 'Secret', 'orders-credentials').stringData?.['DATABASE_URL']).toContain(
      '@postgres:5432/',
    );
    expect(findManifest(manifests, 'Database', 'orders').metadata.annotations).toMatchObject({
      'tradewind.dev/moves-from': 'postgres-0',
    });
  });

  test.each([
    ['global.postgres.cloudNativePG=false', 'postgres.backups.bucket needs global.postgres.cloudNativePG'],
    ['global.postgres.host=mine', 'nothing would be backed up'],
    ['global.postgres.ownClusters={order}', 'this release has no database order'],
    ['postgres.backups.generations.databases=2', 'this release has no cluster databases, but database'],
    ['postgres.backups.baseBackups.database=20300131T020000', 'write CLUSTER.GENERATION'],
  ])('%s is refused', (value, cause) => {
    expect(runHelm('template', [], WITH_BACKUPS, '--set', value).complaint).toContain(cause);
  });

  describeWith('promtool', () => {
    test('alerts fire for a lost standby, an archive that fails or hangs, and a backup that has failed or is old', () => {
      const own = alertsOf(readRules(WITH_BACKUPS)).filter(({ labels }) => labels['cnpg_io_cluster'] === 'database');
      const of = '{namespace="tradewind", cnpg_io_cluster="database"}';
      const series = {
        [`cnpg_pg_replication_streaming_replicas${of}`]: '2x30 1x15 2x500',
        [`cnpg_pg_stat_archiver_last_archived_time${of}`]: '100x75 300x500',
        [`cnpg_pg_stat_archiver_last_failed_time${of}`]: '-1x60 200x500',
        [`cnpg_pg_replication_in_recovery${of}`]: '0x500',
        [`cnpg_collector_pg_wal_archive_status${of.replace('}', ', value="ready"}')}`]: '1x100 9x10 0x500',
        [`barman_cloud_cloudnative_pg_io_last_available_backup_timestamp${of}`]: '2x500',
        [`barman_cloud_cloudnative_pg_io_last_failed_backup_timestamp${of}`]: '0x120 1x30 0x400',
        [`cnpg_collector_last_failed_backup_timestamp${of}`]: '1x180 3x30 1x400',
      };
      const firing = {
        '1h': [],
        '3h': ['TradewindPostgresDegraded warning'],
        '5h': ['TradewindArchiveFailing critical'],
        '7h': ['TradewindArchiveFailing critical'],
        // The plugin's last backup is not older than this failure.
        '9h': ['TradewindBackupFailed warning'],
        '11h': [],
        '13h': ['TradewindBackupFailed warning'],
        '25h': [],
        '27h': ['TradewindBackupOld warning'],
      };
      const rules = { groups: [{ name: 'tradewind', rules: own }] };
      expect(testAlerts({ rules, series, interval: '4m', firing })).toContain('SUCCESS');
    });
  });
});
