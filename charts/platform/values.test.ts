import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { FORMAT } from '@tradewind/chassis/postgres/standard.ts';
import { serviceNames } from '../../test/harness/shop-processes.ts';
import { describeWith } from '../../test/harness/describe-with.ts';
import {
  chartFolder,
  ONE_DATABASE,
  runHelm,
  parseManifests,
  renderManifests,
  renderChart,
  valuesFiles,
} from '../test/helm.ts';
import { podOf, findManifest, type Manifest } from '../test/manifest.ts';

describeWith('helm', () => {
  test.each([...valuesFiles, [ONE_DATABASE]])('helm finds nothing to say about the chart (%s)', (...files) => {
    const { ok, out, complaint } = runHelm('lint', files);
    expect(`${out}${complaint}`).not.toMatch(/WARNING|ERROR/);
    expect(ok).toBe(true);
  });

  test.each([
    ['runAs.oneDatabase=false', 'there is nothing to install'],
    ['listeners.audit.topics={a}', 'they need runAs.services'],
  ])('on one database, %s is refused', (value, says) => {
    expect(runHelm('template', [ONE_DATABASE], '--set', value).complaint).toContain(says);
  });

  test('every file of values is tried', () => {
    expect([...valuesFiles.flat(), ONE_DATABASE].sort()).toEqual(
      readdirSync(chartFolder('platform'))
        .filter((name) => /^values-.*\.yaml$/.test(name))
        .sort(),
    );
  });

  test.each([
    'oders.replicas=2',
    'orders.replica=2',
    'orders.replicas=two',
    'orders.asks={Inventory}',
    'orders.settings.log_level=debug',
    'orders.settings.STEP_TIMOUT_MS=1',
    'orders.settings.LOG_LEVEL=loud',
    'orders.settings.PORT=9000',
    'console.settings.GATEWAY_URI=x',
    'gateway.secrets.TOKEN.secret=x',
    'orders.network.egres=x',
    'orders.resources.requests.cpuu=1',
    'orders.secrets.LOG_LEVEL.secre=x',
    'orders.migration.enable=true',
    'orders.spread=Sometimes',
    'orders.tolerations[0].efect=NoSchedule',
    'orders.affinity.nodeAfinity.x=1',
    'orders.env[0].value=x',
    'orders.volumeMounts[0].name=x',
    'orders.topologySpreadConstraints[0].topologyKey=zone',
    'orders.autoscaling.max=3',
    'gateway.service.type=External',
    'gateway.ingress.hosts={https://example.org}',
    'gateway.httpRoute.parentRefs[0].namespace=x',
    'gateway.clients[0].pods=x',
    'postgres.tolerations[0].efect=x',
    'rabbitmq.nodeselector.x=y',
    'global.dns.peer=x',
    'global.networkPolicy.enable=false',
    'global.kafka.brokrs=x',
    'global.image.pullPolicy=always',
    'postgres.storage.sze=1Gi',
    'rabbitmq.replicas=2',
    'kafka.brokers=2',
    'certificates.days=1',
    'collector.share=10',
    'collector.network.egres=x',
    'global.traces.endpoint=collector:4318',
    'alert.enabled=true',
    'alerts.objectives.availability.percent=100',
    'alerts.objectives.settlement.withinSeconds=3',
    'ledger.schedule=hourly',
    'dashboards.label=x',
  ])('a typo is an error: %s', (typo) => {
    const { ok, complaint } = runHelm('template', [], '--set', typo);
    expect([ok, complaint]).toEqual([false, expect.stringMatching(/schema/)]);
  });

  test.each([
    ['kafka.replication=3', 'more than kafka.brokers'],
    ['kafka.minInSyncReplicas=2', 'nothing could be written'],
  ])('%s is refused for one broker', (value, said) => {
    expect(runHelm('template', [], '--set', value)).toMatchObject({
      ok: false,
      complaint: expect.stringContaining(said),
    });
  });

  /** Returns all values that a Deployment's pods get from Secrets that the charts create. */
  function toldBySecrets(manifests: Manifest[], name: string): Record<string, string> {
    const { spec } = podOf(findManifest(manifests, 'Deployment', name))!;
    const content = ({ name: secret, key }: { name: string; key: string }) =>
      manifests
        .filter(({ kind, metadata }) => kind === 'Secret' && metadata.name === secret)
        .map(({ stringData, data }) => stringData?.[key] ?? Buffer.from(data?.[key] ?? '', 'base64').toString());
    const variables = (spec.containers[0]!.env ?? []).flatMap((each) =>
      (each.valueFrom?.secretKeyRef ? content(each.valueFrom.secretKeyRef) : []).map((value) => [
        each.name.startsWith('CALLERS_SECRET') ? `callers/${each.valueFrom?.secretKeyRef?.key}` : each.name,
        value,
      ]),
    );
    const projected = (spec.volumes ?? []).flatMap(
      (volume) =>
        (volume as { projected?: { sources: { secret: { name: string; items: { key: string }[] } }[] } }).projected
          ?.sources ?? [],
    );
    const files = projected.flatMap(({ secret }) =>
      secret.items.flatMap(({ key }) =>
        content({ name: secret.name, key }).map((value) => [`${secret.name}/${key}`, value]),
      ),
    );
    return Object.fromEntries(
      [...variables, ...files].sort(([one = ''], [other = '']) => (one < other ? -1 : 1)),
    ) as Record<string, string>;
  }

  test("a pod is rolled when any Secret that it reads changes: its own, another's whose user it is, an authority, a key", () => {
    const manifests = renderManifests();
    expect(Object.keys(toldBySecrets(manifests, 'console'))).toEqual(
      expect.arrayContaining(['ORDERS_DATABASE_URL', 'RABBITMQ_URL', 'identity/private.pem', 'servers-ca/ca.crt']),
    );
    for (const {
      metadata: { name },
    } of manifests.filter(({ kind }) => kind === 'Deployment')) {
      const told = JSON.stringify(toldBySecrets(manifests, name)).replaceAll('&', String.raw`\u0026`);
      const { annotations } = podOf(findManifest(manifests, 'Deployment', name))!.metadata;
      expect([name, annotations!['checksum/secrets']]).toEqual([name, createHash('sha256').update(told).digest('hex')]);
    }
  });

  test('pods name the format that they store, so that an upgrade of Tradewind takes no canary', () => {
    const { annotations } = podOf(findManifest(renderManifests(), 'Deployment', 'orders'))!.metadata;
    expect(annotations!['tradewind.dev/format']).toBe(String(FORMAT));
  });

  test('with a registry, a PostgreSQL of the chart needs a bucket, or the choice to have none', () => {
    const render = (more: string) => () => renderManifests([], '--set', `global.image.registry=example.org/,${more}`);
    expect(render('kafka.partitions=4')).toThrow('PostgreSQL would have no backups');
    expect(render('global.postgres.cloudNativePG=true')).toThrow('PostgreSQL would have no backups');
    expect(render('global.postgres.cloudNativePG=true,postgres.backups.bucket=s3://backups')).not.toThrow();
    expect(render('runAs.services=false,runAs.oneDatabase=true')).not.toThrow();
    expect(render('postgres.enabled=false,global.postgres.host=db.example.org')).not.toThrow();
  });

  test('under Argo CD, the chart refuses to make Secrets', () => {
    expect(() => renderManifests([], '--api-versions', 'argoproj.io/v1alpha1')).toThrow('make the Secrets once');
  });

  test('all images are of the tag and the registry that are said', () => {
    const images = renderManifests(
      [],
      '--set',
      'global.image.registry=example.org/,global.image.tag=1.2.3,postgres.backups.none=true',
    )
      .flatMap((manifest) => podOf(manifest)?.spec.containers ?? [])
      .map(({ image }) => image);
    expect(
      images
        .filter((image) => image.includes('tradewind/'))
        .every((image) => /^example\.org\/tradewind\/[a-z-]+:1\.2\.3$/.test(image)),
    ).toBe(true);
  });

  test('PostgreSQL puts roles and databases right at each start, and nobody gets in before', () => {
    const { 'databases.sql': script = '', 'start.sh': start = '' } = findManifest(
      renderManifests(),
      'ConfigMap',
      'postgres',
    ).data!;
    // Such statements would fail, or do harm, when the script runs a second time.
    expect(script.split('\n').filter((line) => /^(create|drop)/.test(line))).toEqual([]);
    expect(
      start
        .split('\n')
        .filter((line) => /^(pg_ctl|psql|exec)/.test(line))
        .map((line) => line.match(/^(\S+ )?\w+/)![0]),
    ).toEqual(['pg_ctl start', 'psql', 'pg_ctl stop', 'exec postgres']);
    expect(start).toContain('pg_ctl start --wait --timeout 86400 --silent --options "-c listen_addresses= ');
    expect(podOf(findManifest(renderManifests(), 'StatefulSet', 'postgres'))!.spec.containers[0]).toMatchObject({
      command: ['bash', '/etc/tradewind/start.sh'],
      args: expect.arrayContaining(['listen_addresses=*']),
    });
  });

  test('a migration brings its tables up to date before an upgrade only where the cluster has what it reads', () => {
    const jobs = (...args: string[]) =>
      renderManifests(['values-failures.yaml'], ...args)
        .filter(({ kind }) => kind === 'Job')
        .map(({ metadata }) => metadata.name);
    expect(jobs()).toEqual(expect.arrayContaining(['orders-migration', 'order-history-migration']));
    // Without a cluster no migration is rendered, as for a service or a database that comes with the upgrade.
    expect(jobs('--is-upgrade')).toEqual([expect.stringMatching(/^tradewind-accounts-/)]);
  });

  test('in production no image changes by itself', () => {
    const images = renderManifests(['values-production.yaml'])
      .flatMap((manifest) => podOf(manifest)?.spec.containers ?? [])
      .map(({ image }) => image);
    expect(images.length).toBeGreaterThan(10);
    expect(images.filter((image) => !/(^postgres:\d+\.\d+|:\d+\.\d+\.\d+(-management)?)$/.test(image))).toEqual([]);
  });

  test('a variable out of a Secret goes before a setting', () => {
    const { env = [] } = podOf(
      findManifest(
        renderManifests(
          [],
          '--set',
          'gateway.secrets.TOKENS_ISSUER.secret=mine,gateway.secrets.TOKENS_ISSUER.key=issuer',
        ),
        'Deployment',
        'gateway',
      ),
    )!.spec.containers[0]!;
    expect(env.filter(({ name }) => name === 'TOKENS_ISSUER')).toEqual([
      { name: 'TOKENS_ISSUER', valueFrom: { secretKeyRef: { name: 'mine', key: 'issuer' } } },
    ]);
  });

  test('servers of somebody else are used, and none is made', () => {
    const manifests = renderManifests(
      [],
      '--set',
      [
        'postgres.enabled=false',
        'global.postgres.host=db.example.org',
        'global.postgres.peers[0].ipBlock.cidr=10.1.0.0/16',
        'orders.credentials.postgres=mine',
      ].join(','),
    );
    expect(manifests.filter(({ metadata }) => metadata.name.startsWith('postgres'))).toEqual([]);
    const { env = [] } = podOf(findManifest(manifests, 'Deployment', 'orders'))!.spec.containers[0]!;
    expect(env.find(({ name }) => name === 'DATABASE_URL')?.valueFrom?.secretKeyRef).toEqual({
      name: 'mine',
      key: 'DATABASE_URL',
    });
    expect(JSON.stringify(findManifest(manifests, 'NetworkPolicy', 'orders').spec)).toContain(
      '{"to":[{"ipBlock":{"cidr":"10.1.0.0/16"}}],"ports":[{"port":5432,"protocol":"TCP"}]}',
    );
  });

  test.each([
    ['of Strimzi beside it', '', 'kafka-cluster-ca-cert'],
    ['of Strimzi elsewhere', 'global.kafka.brokers=kafka-kafka-bootstrap.other.svc:9093', 'kafka-cluster-ca-cert'],
    ['of somebody else', 'global.kafka.brokers=kafka.example.org:9096', undefined],
    [
      'of somebody else, by an own authority',
      'global.kafka.brokers=kafka.example.org:9096,global.kafka.caSecret=mine',
      'mine',
    ],
  ])('a Kafka %s is known by its authority, or by those that Node.js knows', (_, address, secret) => {
    const set = (kafka: string) => ['--set', [kafka, address].filter(Boolean).join(',')];
    const pods = [
      podOf(findManifest(renderManifests([], ...set('kafka.enabled=false')), 'Deployment', 'orders'))!,
      podOf(
        findManifest(parseManifests(renderChart('service', ...set('name=orders,kafka=true'))), 'Deployment', 'orders'),
      )!,
    ];
    for (const {
      spec: {
        volumes = [],
        containers: [container],
      },
    } of pods) {
      const env = Object.fromEntries(container!.env!.map(({ name, value }) => [name, value]));
      expect([env['KAFKA_CA_FILE'], env['KAFKA_TLS']]).toEqual(
        secret ? ['/etc/tradewind/ca/kafka.crt', undefined] : [undefined, 'true'],
      );
      const mounted = volumes.flatMap(
        (volume) =>
          (volume as { projected: { sources: { secret: { name: string; items: { path: string }[] } }[] } }).projected
            .sources,
      );
      expect(
        mounted
          .filter(({ secret: { items } }) => items[0]?.path === 'ca/kafka.crt')
          .map((source) => source.secret.name),
      ).toEqual(secret ? [secret] : []);
    }
  });

  test('nobody is made an operator by reaching the gateway in production', () => {
    const names = (files: string[]) =>
      podOf(findManifest(renderManifests(files), 'Deployment', 'gateway'))!.spec.containers[0]!.env!.map(
        ({ name }) => name,
      );
    expect(names([])).toContain('CONSOLE_URL');
    expect(names(['values-production.yaml'])).not.toContain('CONSOLE_URL');
  });

  test('whatever is scraped is missed when no pod of it is there, and nothing else', () => {
    const missed = (...more: string[]) => {
      const { groups } = findManifest<{ groups: { rules: { alert: string; expr: string }[] }[] }>(
        renderManifests([], ...more),
        'PrometheusRule',
        'tradewind',
      ).spec;
      const { expr = '' } =
        groups.flatMap(({ rules }) => rules).find(({ alert }) => alert === 'TradewindServiceMissing') ?? {};
      return [...expr.matchAll(/absent\(up\{namespace="tradewind", service="([a-z-]+)"\}\)/g)]
        .map(([, service]) => service)
        .sort();
    };
    expect(missed()).toEqual([...serviceNames, 'console', 'rabbitmq'].sort());
    expect(missed('--set', 'orders.monitor.enabled=false,rabbitmq.enabled=false')).toEqual(
      [...serviceNames.filter((name) => name !== 'orders'), 'console'].sort(),
    );
  });

  test('without the Prometheus operator nothing of its kinds is made', () => {
    expect(
      renderManifests([], '--set', 'global.monitoring.enabled=false').filter(({ apiVersion }) =>
        apiVersion.startsWith('monitoring'),
      ),
    ).toEqual([]);
  });
});
