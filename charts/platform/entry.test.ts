import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { runHelm, renderManifests, valueArguments } from '../test/helm.ts';
import { findManifest, type Manifest, type NetworkPeer, type NetworkRule } from '../test/manifest.ts';

const controller: NetworkPeer = {
  namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'ingress-nginx' } },
};
const backend = { service: { name: 'gateway', port: { name: 'http' } } };
const paths = [{ path: '/', pathType: 'Prefix', backend }];

describeWith('helm', () => {
  /** Lists who may reach the gateway's HTTP port besides its callers. */
  const others = (manifests: Manifest[]) =>
    findManifest<{ ingress: NetworkRule[] }>(manifests, 'NetworkPolicy', 'gateway')
      .spec.ingress.slice(1)
      .filter(({ ports = [] }) => ports.some(({ port }) => port === 8080));
  const http = [{ port: 8080, protocol: 'TCP' }];

  test('nobody outside the cluster is led to a service by itself', () => {
    const manifests = renderManifests();
    expect(manifests.filter(({ kind }) => kind === 'Ingress' || kind === 'HTTPRoute')).toEqual([]);
    expect(manifests.filter(({ kind, spec }) => kind === 'Service' && spec?.['type'] !== undefined)).toEqual([]);
    expect(others(manifests)).toEqual([]);
  });

  test('an Ingress leads to the HTTP port, for the names that are said, and its controller gets there', () => {
    const tls = [{ secretName: 'shop-tls', hosts: ['shop.example.org'] }];
    const manifests = renderManifests(
      [],
      ...valueArguments({
        'gateway.ingress': {
          enabled: true,
          ingressClassName: 'nginx',
          hosts: ['shop.example.org', '*.shop.example.org'],
          tls,
          annotations: { 'cert-manager.io/cluster-issuer': 'ours' },
        },
        'gateway.clients': [controller],
      }),
    );
    const { metadata, spec } = findManifest(manifests, 'Ingress', 'gateway');
    expect(spec).toEqual({
      ingressClassName: 'nginx',
      tls,
      rules: [
        { host: 'shop.example.org', http: { paths } },
        { host: '*.shop.example.org', http: { paths } },
      ],
    });
    expect(metadata.annotations).toEqual({ 'cert-manager.io/cluster-issuer': 'ours' });
    expect(others(manifests)).toEqual([{ ports: http, from: [controller] }]);
  });

  test('without names an Ingress answers to any, and without peers anybody gets there', () => {
    const manifests = renderManifests([], '--set', 'gateway.ingress.enabled=true');
    expect(findManifest(manifests, 'Ingress', 'gateway').spec).toEqual({ rules: [{ http: { paths } }] });
    expect(others(manifests)).toEqual([{ ports: http }]);
  });

  test('an HTTPRoute is as the Gateway API has it; rules without a backend lead to the service', () => {
    const parentRefs = [{ name: 'public', namespace: 'gateways', sectionName: 'https' }];
    const elsewhere = {
      matches: [{ path: { type: 'PathPrefix', value: '/old' } }],
      backendRefs: [{ name: 'old', port: 80 }],
    };
    const route = {
      enabled: true,
      parentRefs,
      hostnames: ['shop.example.org'],
      rules: [{ timeouts: { request: '30s' } }, elsewhere],
    };
    const manifests = renderManifests([], ...valueArguments({ 'gateway.httpRoute': route }));
    const backendRefs = [{ name: 'gateway', port: 8080 }];
    expect(findManifest(manifests, 'HTTPRoute', 'gateway')).toMatchObject({
      apiVersion: 'gateway.networking.k8s.io/v1',
      spec: { parentRefs },
    });
    expect(findManifest(manifests, 'HTTPRoute', 'gateway').spec).toEqual({
      parentRefs,
      hostnames: ['shop.example.org'],
      rules: [{ timeouts: { request: '30s' }, backendRefs }, elsewhere],
    });
    expect(
      findManifest(
        renderManifests([], ...valueArguments({ 'gateway.httpRoute': { enabled: true, parentRefs } })),
        'HTTPRoute',
        'gateway',
      ).spec,
    ).toEqual({ parentRefs, rules: [{ backendRefs }] });
    expect(others(manifests)).toEqual([{ ports: http }]);
    expect(runHelm('template', [], '--set', 'gateway.httpRoute.enabled=true')).toMatchObject({
      ok: false,
      complaint: expect.stringContaining('gateway: httpRoute.parentRefs names no Gateway'),
    });
  });

  test.each([
    ['5m', { request: '5m' }],
    ['', undefined],
  ])('the requestTimeout "%s" also holds for a rule that names the service', (requestTimeout, timeouts) => {
    const [parentRefs, backendRefs] = [[{ name: 'public' }], [{ name: 'gateway', port: 8080 }]];
    const route = { enabled: true, parentRefs, requestTimeout, rules: [{ backendRefs }] };
    const manifests = renderManifests([], ...valueArguments({ 'gateway.httpRoute': route }));
    expect(findManifest(manifests, 'HTTPRoute', 'gateway').spec).toEqual({
      parentRefs,
      rules: [{ backendRefs, timeouts }],
    });
  });

  test('with a path prefix, Ingress and HTTPRoute take what begins with it, and the gateway is told of it', () => {
    const manifests = renderManifests(
      [],
      ...valueArguments({
        'gateway.pathPrefix': '/shop/',
        'gateway.ingress.enabled': true,
        'gateway.httpRoute': { enabled: true, parentRefs: [{ name: 'public' }] },
      }),
    );
    expect(findManifest(manifests, 'Ingress', 'gateway').spec).toEqual({
      rules: [{ http: { paths: [{ ...paths[0], path: '/shop' }] } }],
    });
    expect(findManifest(manifests, 'HTTPRoute', 'gateway').spec).toMatchObject({
      rules: [{ matches: [{ path: { type: 'PathPrefix', value: '/shop' } }], backendRefs: [{ name: 'gateway' }] }],
    });
    expect(JSON.stringify(findManifest(manifests, 'Deployment', 'gateway'))).toContain(
      '{"name":"PATH_PREFIX","value":"/shop"}',
    );
    expect(runHelm('template', [], '--set', 'orders.pathPrefix=/shop').complaint).toContain('for the gateway alone');
  });

  test('a load balancer has the HTTP port alone, and the Service that others in the cluster ask stays as it is', () => {
    const annotations = { 'service.beta.kubernetes.io/aws-load-balancer-scheme': 'internal' };
    const manifests = renderManifests(
      [],
      ...valueArguments({
        'gateway.service': {
          type: 'LoadBalancer',
          port: 443,
          annotations,
          loadBalancerSourceRanges: ['10.0.0.0/8'],
          externalTrafficPolicy: 'Local',
        },
      }),
    );
    const usual = findManifest(renderManifests(), 'Service', 'gateway');
    expect(findManifest(manifests, 'Service', 'gateway')).toEqual(usual);
    const { metadata, spec } = findManifest(manifests, 'Service', 'gateway-external');
    expect(spec).toEqual({
      type: 'LoadBalancer',
      selector: usual.spec['selector'],
      ports: [{ name: 'http', port: 443, targetPort: 'http' }],
      loadBalancerSourceRanges: ['10.0.0.0/8'],
      externalTrafficPolicy: 'Local',
    });
    expect(metadata.annotations).toEqual(annotations);
    expect(metadata.labels).not.toMatchObject(
      findManifest<{ selector: { matchLabels: object } }>(manifests, 'ServiceMonitor', 'gateway').spec.selector
        .matchLabels,
    );
    expect(others(manifests)).toEqual([{ ports: http }]);
  });

  test('the Services for clients may have an address of each family', () => {
    const values = 'gateway.service.type=LoadBalancer,gateway.service.ipFamilyPolicy=PreferDualStack';
    const dual = renderManifests([], '--set', values).filter(
      ({ spec }) => spec?.['ipFamilyPolicy'] === 'PreferDualStack',
    );
    expect(dual.map(({ metadata }) => metadata.name)).toEqual(['gateway', 'gateway-external']);
  });

  test("a port of each node may be said; annotations are the Service's own where there is no other", () => {
    expect(
      findManifest(
        renderManifests([], '--set', 'gateway.service.type=NodePort,gateway.service.nodePort=30080'),
        'Service',
        'gateway-external',
      ).spec,
    ).toMatchObject({ type: 'NodePort', ports: [{ port: 80, nodePort: 30080 }] });
    expect(
      findManifest(renderManifests([], '--set', 'gateway.service.annotations.a=b'), 'Service', 'gateway').metadata
        .annotations,
    ).toEqual({ a: 'b' });
  });
});
