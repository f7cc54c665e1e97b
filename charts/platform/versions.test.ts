import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { chartFolder, KUBERNETES, parseManifests } from '../test/helm.ts';
import { podOf, type Manifest } from '../test/manifest.ts';

describeWith('helm', () => {
  const copies: string[] = [];
  afterAll(() => {
    for (const copy of copies) rmSync(copy, { recursive: true });
  });

  /**
   * Renders an installation as if this were the charts' version. It uses existing Secrets, so that nothing is random.
   */
  function renderedAs(version: string): Manifest[] {
    const copy = mkdtempSync(path.join(tmpdir(), 'tradewind-version-'));
    copies.push(copy);
    const built = path.join(chartFolder('platform'), 'charts');
    cpSync(path.dirname(chartFolder('platform')), copy, {
      recursive: true,
      filter: (source) => source !== built && !source.endsWith('Chart.lock'),
    });
    for (const name of ['platform', 'service', 'operator']) {
      const file = path.join(copy, name, 'Chart.yaml');
      writeFileSync(
        file,
        readFileSync(file, 'utf8').replaceAll(/(version|appVersion): \d+\.\d+\.\d+/g, `$1: ${version}`),
      );
    }
    execFileSync('helm', ['dependency', 'update', path.join(copy, 'platform')], { stdio: 'pipe' });
    const values = [
      '--values',
      path.join(copy, 'platform/values-failures.yaml'),
      '--set',
      'global.secrets.existing={*}',
    ];
    return parseManifests(
      execFileSync('helm', ['template', 'tradewind', path.join(copy, 'platform'), ...KUBERNETES, ...values], {
        encoding: 'utf8',
        maxBuffer: 64_000_000,
      }),
    );
  }

  const isStrimzis = ({ kind }: Manifest) => kind === 'Kafka' || kind === 'KafkaNodePool';

  /**
   * Returns the templates of pods and volume claims. Strimzi copies its resources' labels to them, except those of
   * Kubernetes.
   */
  const madeOf = (manifests: Manifest[]) =>
    manifests
      .filter((each) => podOf(each) ?? isStrimzis(each))
      .map((manifest) => {
        const {
          kind,
          metadata: { name, labels = {} },
          spec,
        } = manifest;
        if (!isStrimzis(manifest)) return { kind, name, pod: podOf(manifest), claims: spec?.['volumeClaimTemplates'] };
        return {
          kind,
          name,
          spec,
          labels: Object.fromEntries(
            Object.entries(labels).filter(([label]) => !label.startsWith('app.kubernetes.io/')),
          ),
        };
      });

  test('a new version of the charts alone restarts no pod, and changes no volume claim', () => {
    const [one, other] = [renderedAs('1.0.0'), renderedAs('1.1.0')];
    expect(
      one.every(
        ({ metadata }, index) =>
          metadata.labels?.['app.kubernetes.io/version'] !==
          other[index]?.metadata.labels?.['app.kubernetes.io/version'],
      ),
    ).toBe(true);
    const made = madeOf(one);
    expect(new Set(made.map(({ kind }) => kind))).toEqual(
      new Set(['CronJob', 'Deployment', 'Job', 'Kafka', 'KafkaNodePool', 'StatefulSet']),
    );
    expect(madeOf(other)).toEqual(made);
  });
});
