import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { renderManifests, valueArguments } from '../test/helm.ts';
import { podOf, type Manifest, type NetworkRule } from '../test/manifest.ts';

interface Policy {
  ingress?: NetworkRule[];
  /** The egress rules. Without them, nothing goes out. */ egress?: NetworkRule[];
}

const policiesOf = (manifests: Manifest[]) =>
  manifests.filter(({ kind }) => kind === 'NetworkPolicy') as (Manifest & { spec: Policy })[];

describeWith('helm', () => {
  const dns = [
    { port: 53, protocol: 'UDP' },
    { port: 53, protocol: 'TCP' },
  ];
  const toDns = (manifests: Manifest[]) =>
    policiesOf(manifests).flatMap(({ metadata, spec }) =>
      (spec.egress ?? []).filter(({ ports }) => ports?.[0]?.port === 53).map((rule) => [metadata.name, rule]),
    );

  test('names are asked for wherever they are answered, or of the peers that are said, by every pod that asks', () => {
    const anywhere = toDns(renderManifests());
    expect(anywhere.map(([name]) => name)).toEqual(
      policiesOf(renderManifests())
        .map(({ metadata }) => metadata.name)
        .filter((name) => name !== 'postgres'),
    );
    expect(anywhere.map(([, rule]) => rule)).toEqual(anywhere.map(() => ({ ports: dns })));
    const to = [{ ipBlock: { cidr: '169.254.20.10/32' } }];
    expect(toDns(renderManifests([], ...valueArguments({ 'global.dns.peers': to })))).toEqual(
      anywhere.map(([name]) => [name, { ports: dns, to }]),
    );
  });

  test('rules for all are in every policy, in and out', () => {
    const mesh = { ports: [{ port: 15008, protocol: 'TCP' }] };
    const policies = policiesOf(
      renderManifests([], ...valueArguments({ 'global.networkPolicy': { ingress: [mesh], egress: [mesh] } })),
    );
    expect(policies.length).toBeGreaterThan(10);
    for (const { metadata, spec } of policies)
      expect([metadata.name, spec.ingress?.at(-1), spec.egress?.at(-1)]).toEqual([metadata.name, mesh, mesh]);
  });

  test.each([
    ['https://id.example.org/keys', 443],
    ['http://id.example.org/keys', 80],
    ['https://id.example.org:8443/keys', 8443],
    ['https://console.example.org/keys', 443],
    ['http://console.tradewind.svc:8080/keys', undefined],
    ['http://console:8080/.well-known/jwks.json', undefined],
  ])('the gateway gets the keys of its issuer, %s', (url, port) => {
    const {
      spec: { egress = [] },
    } = policiesOf(renderManifests([], '--set', `gateway.settings.TOKENS_JWKS_URL=${url}`)).find(
      ({ metadata }) => metadata.name === 'gateway',
    )!;
    expect(egress.filter((rule) => !rule.to && rule.ports?.[0]?.port !== 53)).toEqual(
      port === undefined ? [] : [{ ports: [{ port, protocol: 'TCP' }] }],
    );
  });

  test('there are none where they are switched off, and all pods are still there', () => {
    const manifests = renderManifests([], '--set', 'global.networkPolicy.enabled=false');
    expect(policiesOf(manifests)).toEqual([]);
    expect(manifests.filter(podOf).length).toBe(renderManifests().filter(podOf).length);
  });
});
