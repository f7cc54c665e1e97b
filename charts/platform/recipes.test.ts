import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { describeWith } from '../../test/harness/describe-with.ts';
import { services } from '../test/alert-rules.ts';
import { findBlocked } from '../test/find-blocked.ts';
import { findUnmadeSecrets } from '../test/find-unmade-secrets.ts';
import { ONE_DATABASE, renderManifests, valueArguments } from '../test/helm.ts';
import { findManifest, podOf } from '../test/manifest.ts';
import { readRecipes, withoutNamed } from '../test/recipes.ts';

// platform/deploy/generate.test.ts renders the recipes that name a service of the hotel, or a program.
const recipes = readRecipes('operate/*.md', 'build/listeners.md').filter(
  ({ values }) => !/bookings:|-program:/.test(values),
);
const render = (values: string) =>
  renderManifests(
    values.includes('oneDatabase:') ? [ONE_DATABASE] : [],
    ...valueArguments(parse(values, { merge: true }) as Record<string, unknown>),
  );

describeWith('helm', () => {
  test.each(recipes)('with the values of $place, each pod may reach the addresses that it is given', ({ values }) => {
    expect(findBlocked(render(values))).toEqual([]);
  });

  test.each(recipes)('with the values of $place, each Secret of a pod is made, or named there', ({ values }) => {
    expect(withoutNamed(findUnmadeSecrets(render(values)), values, services)).toEqual([]);
  });

  test('a Kafka without peers is blocked', () => {
    const values = '{ kafka: { enabled: false }, global: { kafka: { brokers: "kafka.example.org:9093" } } }';
    expect(findBlocked(render(values))).toContain('orders to kafka.example.org:9093');
  });

  test("a migration gets its service's sidecar", () => {
    const manifests = render(recipes.find(({ values }) => values.includes('15012'))?.values ?? '');
    expect(podOf(findManifest(manifests, 'Job', 'orders-migration'))?.metadata.annotations).toEqual({
      'sidecar.istio.io/nativeSidecar': 'true',
    });
  });
});
