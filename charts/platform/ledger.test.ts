import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/describe-with.ts';
import { renderManifests } from '../test/helm.ts';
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
