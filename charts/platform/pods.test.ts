import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { runHelm, renderManifests, valueArguments } from '../test/helm.ts';
import { podOf, findManifest, type Manifest } from '../test/manifest.ts';

const variable = (name: string, value: string) => ({ name, value });

describeWith('helm', () => {
  const containerOf = (manifests: Manifest[], kind = 'Deployment', name = 'orders') =>
    podOf(findManifest(manifests, kind, name))!.spec.containers[0]!;

  test('a limit of CPU below the default request lowers the request, which Kubernetes would refuse', () => {
    const manifests = renderManifests(
      [],
      ...valueArguments({
        'orders.resources.limits.cpu': '100m',
        'ledger.resources.limits.cpu': '0.05',
        'payments.resources.limits.cpu': 1,
      }),
    );
    for (const [kind, name, cpu] of [
      ['Deployment', 'orders', '100m'],
      ['Job', 'orders-migration', '100m'],
      ['CronJob', 'ledger', '0.05'],
      ['Deployment', 'payments', '75m'],
      ['Deployment', 'gateway', '75m'],
    ])
      expect(containerOf(manifests, kind, name)).toMatchObject({ resources: { requests: { cpu } } });
  });

  test.each([
    ['nothing', {}, '900000'],
    ['settings', { 'orders.settings.START_WITHIN_MS': 5 }, '5'],
    ['global.env', { 'global.env': [variable('START_WITHIN_MS', '5')] }, '5'],
    ['envFrom', { 'global.envFrom': [{ configMapRef: { name: 'mine' } }] }, undefined],
  ])('a service waits long for its servers, unless the values say how long: by %s', (_, values, withinMs) => {
    const { env = [] } = containerOf(renderManifests([], ...valueArguments(values)));
    expect(env.find(({ name }) => name === 'START_WITHIN_MS')?.value).toBe(withinMs);
    expect(env).toContainEqual(variable('ON_START_REFUSED', 'wait'));
  });

  test("a free variable reaches services and jobs, each once: the service's own before the chart's, that before one for all", () => {
    const manifests = renderManifests(
      [],
      ...valueArguments({
        'global.env': [
          variable('HTTPS_PROXY', 'http://proxy:3128'),
          variable('NODE_OPTIONS', '--for-all'),
          variable('LOG_LEVEL', 'debug'),
        ],
        'orders.env': [variable('NODE_OPTIONS', '--of-orders'), variable('INVENTORY_URL', 'http://elsewhere')],
        'orders.settings.LOG_LEVEL': 'warn',
      }),
    );
    const env = containerOf(manifests).env!;
    const names = env.map(({ name }) => name);
    expect(names).toEqual([...new Set(names)]);
    expect(Object.fromEntries(env.map(({ name, value }) => [name, value]))).toMatchObject({
      HTTPS_PROXY: 'http://proxy:3128',
      NODE_OPTIONS: '--of-orders',
      LOG_LEVEL: 'warn',
      INVENTORY_URL: 'http://elsewhere',
      PORT: '8080',
    });
    expect(containerOf(manifests, 'Job', 'orders-migration').env?.map(({ name }) => name)).toEqual([
      'DATABASE_URL',
      'HTTPS_PROXY',
      'LOG_LEVEL',
      'NODE_OPTIONS',
      'INVENTORY_URL',
    ]);
    expect(containerOf(manifests, 'CronJob', 'ledger').env).toEqual(
      expect.arrayContaining([variable('NODE_OPTIONS', '--for-all'), variable('LOG_LEVEL', 'debug')]),
    );
  });

  test('a file of an authority comes by volumes, for all services or one, beside those of the chart', () => {
    const volume = (name: string) => ({ name, configMap: { name } });
    const mount = (name: string) => ({ name, mountPath: `/etc/${name}` });
    const manifests = renderManifests(
      [],
      ...valueArguments({
        'global.volumes': [volume('company')],
        'global.volumeMounts': [mount('company')],
        'orders.volumes': [volume('own')],
        'orders.volumeMounts': [mount('own')],
        'orders.envFrom': [{ configMapRef: { name: 'flags' } }],
      }),
    );
    const volumesOf = (kind: string, name: string) =>
      podOf(findManifest(manifests, kind, name))!.spec.volumes?.map((each) => each['name']);
    expect([
      volumesOf('Deployment', 'gateway'),
      volumesOf('Deployment', 'orders'),
      volumesOf('Job', 'orders-migration'),
    ]).toEqual([
      ['company', 'tradewind-routes'],
      ['tradewind', 'company', 'own'],
      ['tradewind', 'company', 'own'],
    ]);
    expect(containerOf(manifests)).toMatchObject({
      volumeMounts: [{ name: 'tradewind' }, mount('company'), mount('own')],
      envFrom: [{ configMapRef: { name: 'flags' } }],
    });
    expect(containerOf(manifests, 'Deployment', 'gateway')).toMatchObject({
      volumeMounts: [mount('company'), { name: 'tradewind-routes' }],
    });
  });

  test('labels and annotations reach pods and Deployment, and no selector', () => {
    const manifests = renderManifests(
      [],
      ...valueArguments({
        'orders.podLabels': { team: 'shop' },
        'orders.podAnnotations': { trace: 'on' },
        'orders.deploymentAnnotations': { owner: 'shop' },
      }),
    );
    const { metadata, spec } = findManifest<{ selector: { matchLabels: object } }>(manifests, 'Deployment', 'orders');
    expect(podOf(findManifest(manifests, 'Deployment', 'orders'))!.metadata).toMatchObject({
      labels: { team: 'shop' },
      annotations: { trace: 'on' },
    });
    expect(metadata.annotations).toEqual({ owner: 'shop' });
    expect([metadata.labels, spec.selector.matchLabels]).toEqual([
      expect.not.objectContaining({ team: 'shop' }),
      expect.not.objectContaining({ team: 'shop' }),
    ]);
  });

  test("a ServiceAccount has the annotations of a cloud's role, or is one that is there", () => {
    const role = { 'eks.amazonaws.com/role-arn': 'arn:aws:iam::1:role/orders' };
    expect(
      findManifest(
        renderManifests([], ...valueArguments({ 'orders.serviceAccount.annotations': role })),
        'ServiceAccount',
        'orders',
      ).metadata.annotations,
    ).toEqual(role);
    const manifests = renderManifests(
      [],
      '--set',
      'orders.serviceAccount.create=false,orders.serviceAccount.name=mine',
    );
    expect(
      manifests.filter(
        ({ kind, metadata: { name } }) => kind === 'ServiceAccount' && ['orders', 'mine'].includes(name),
      ),
    ).toEqual([]);
    for (const [kind, name] of [
      ['Deployment', 'orders'],
      ['Job', 'orders-migration'],
    ] as const)
      expect(podOf(findManifest(manifests, kind, name))!.spec.serviceAccountName).toBe('mine');
  });

  test.each<[string, Record<string, unknown>, string]>([
    ['a port that probes ask', { 'orders.env': [variable('PORT', '9000')] }, 'orders: env cannot change PORT'],
    [
      'a label that its pods are found by',
      { 'orders.podLabels': { 'app.kubernetes.io/name': 'mine' } },
      'orders: podLabels cannot change app.kubernetes.io/name',
    ],
  ])('%s is not to be changed', (_, given, said) => {
    expect(runHelm('template', [], ...valueArguments(given))).toMatchObject({
      ok: false,
      complaint: expect.stringContaining(said),
    });
  });
});
