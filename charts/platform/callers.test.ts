import { expect, test } from '@jest/globals';
import { serviceNames } from '../../test/harness/shop-processes.ts';
import { describeWith } from '../../test/harness/describe-with.ts';
import { renderManifests } from '../test/helm.ts';
import { podOf, findManifest } from '../test/manifest.ts';

describeWith('helm', () => {
  test('all services share a secret, which may come later', () => {
    const manifests = renderManifests();
    expect(
      manifests.find(({ kind, metadata }) => kind === 'Secret' && metadata.name === 'callers')?.stringData?.['secret']
        ?.length,
    ).toBeGreaterThanOrEqual(32);
    for (const service of serviceNames) {
      const env = podOf(findManifest(manifests, 'Deployment', service))!.spec.containers[0]!.env!;
      expect(env.find(({ name }) => name === 'CALLERS_SECRET')?.valueFrom).toEqual({
        secretKeyRef: { name: 'callers', key: 'secret', optional: true },
      });
    }
  });
});
