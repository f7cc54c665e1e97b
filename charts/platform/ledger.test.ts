import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { ONE_DATABASE, renderManifests } from '../test/helm.ts';
import { findManifest } from '../test/manifest.ts';

describeWith('helm', () => {
  test('scheduled checks pass a volume on, one at a time, and they and the console see what is acknowledged', () => {
    const manifests = renderManifests([], '--set', 'ledger.schedule=@daily,ledger.storage.size=1Gi');
    const text = (kind: string, name: string) => JSON.stringify(findManifest(manifests, kind, name));
    expect(text('PersistentVolumeClaim', 'ledger-state')).toContain('"storage":"1Gi"');
    expect(text('CronJob', 'ledger')).toMatch(/"concurrencyPolicy":"Forbid".*"claimName":"ledger-state"/);
    for (const each of [text('CronJob', 'ledger'), text('Deployment', 'console')])
      expect(each).toMatch(/"mountPath":"\/etc\/tradewind-ledger".*"name":"ledger-acknowledgements","optional":true/);
  });

  test.each([
    ['ledger', 'ledger', []],
    ['serve-ledger', 'oneDatabaseLedger', [ONE_DATABASE]],
  ])('Prometheus reads the scheduled Jobs of %s, and Argo CD does not wait for them', (name, key, files) => {
    const manifests = renderManifests(files, '--set', `${key}.schedule=0 * * * *`);
    const cronJob = findManifest(manifests, 'CronJob', name);
    expect(JSON.stringify(cronJob)).toMatch(/"TRADEWIND_JOB".*"TRADEWIND_BREACH_PORT".*"containerPort":9090/);
    expect(manifests.filter(({ metadata }) => metadata.name === name).map(({ kind }) => kind)).toEqual(
      expect.arrayContaining(['Service', 'ServiceMonitor']),
    );
    expect(manifests.filter(({ metadata }) => metadata.annotations?.['argocd.argoproj.io/sync-wave'])).toEqual([
      cronJob,
    ]);
    expect(cronJob.metadata.annotations?.['argocd.argoproj.io/ignore-healthcheck']).toBe('true');
  });

  test('the ledger is checked by itself only on a schedule', () => {
    const runs = (...more: string[]) => findManifest(renderManifests([], ...more), 'CronJob', 'ledger').spec;
    expect(runs()).toMatchObject({ suspend: true });
    const scheduled = runs('--set', 'ledger.schedule=0 * * * *');
    expect(scheduled).toMatchObject({ suspend: false, schedule: '0 * * * *' });
    expect([runs(), scheduled].map((each) => JSON.stringify(each).includes('"--allow-in-flight"'))).toEqual([
      false,
      true,
    ]);
  });
});
