import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { settings } from '@tradewind/core/parts/settings.ts';
import { remote } from '@tradewind/core/programs/remote.ts';
import { upstream } from '@tradewind/core/programs/upstream.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system as declareSystem, type System } from '@tradewind/core/systems/system.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { personal } from '@tradewind/messages/personal.ts';
import { billing, bookingService, roomService } from '@tradewind/upkeep/ledger/conformance/inn.ts';
import { z } from 'zod';
import { inPhase } from '../../charts/test/argo.ts';
import { findBlocked } from '../../charts/test/find-blocked.ts';
import { findUnmadeSecrets } from '../../charts/test/find-unmade-secrets.ts';
import { KUBERNETES, parseManifests } from '../../charts/test/helm.ts';
import { findManifest, podOf, type Manifest } from '../../charts/test/manifest.ts';
import { readRecipes, withoutNamed } from '../../charts/test/recipes.ts';
import { describeWith } from '../../test/harness/describe-with.ts';
import { sampleSystem } from '../../test/systems/sample-system.ts';
import { checkNames } from './chart/names.ts';
import { composeVariables } from './compose.ts';
import { useProjectFolder } from './conformance/sample-project.ts';
import { generate } from './generate.ts';

const folder = useProjectFolder();
const [one, two] = [sampleSystem('rooms'), sampleSystem('rooms', 'user')];
const edit = (file: string) => folder.write(file, `${folder.read(file)}# mine\n`);

test("a new service reaches the generated files, and the user's values and edits stay", () => {
  generate(folder.projectOf(one));
  ['deploy/values.yaml', 'deploy/Dockerfile', 'skaffold.yaml'].forEach(edit);
  const { written, outdated } = generate(folder.projectOf(two));
  expect(written).toEqual(expect.arrayContaining(['deploy/chart/values.yaml', 'deploy/chart/files/access.json']));
  expect(outdated).toEqual(['skaffold.yaml']);
  for (const file of ['deploy/values.yaml', 'deploy/Dockerfile', 'skaffold.yaml'])
    expect(folder.read(file)).toContain('# mine');
  expect(generate(folder.projectOf(two), { check: true }).written).toEqual([]);
});

test('a check names stale files, and writes none', () => {
  expect(generate(folder.projectOf(one), { check: true }).written).toContain('deploy/Dockerfile');
  expect(existsSync(folder.at('deploy'))).toBe(false);
});

test('an edit of the chart that is in the way of a change stops everything', () => {
  generate(folder.projectOf(one));
  edit('deploy/chart/values.yaml');
  expect(() => generate(folder.projectOf(two))).toThrow('deploy/chart/values.yaml must follow the system');
  expect(folder.read('deploy/chart/Chart.yaml')).not.toContain('alias: user');
});

test("what another version of Tradewind left in the chart goes, and the user's own charts stay", () => {
  const left = ['charts/service-0.5.0.tgz', 'charts/service/templates/old.yaml', 'charts/service-mesh-1.0.0.tgz'];
  for (const file of left) folder.write(`deploy/chart/${file}`, '');
  generate(folder.projectOf(one));
  expect(left.filter((file) => existsSync(folder.at(`deploy/chart/${file}`)))).toEqual([
    'charts/service-mesh-1.0.0.tgz',
  ]);
});

test.each<[Record<string, string>, RegExp]>([
  [{ 'pnpm-lock.yaml': 'a', 'patches/a.patch': '' }, /COPY package.json pnpm-lock.yaml.*COPY patches.* pnpm@12/s],
  [{ 'yarn.lock': '# yarn lockfile v1' }, / yarn@1\./],
  [{ 'yarn.lock': '__metadata:' }, /cli-dist@4/],
  [{ 'yarn.lock': 'a', 'package-lock.json': '{}' }, /COPY package.json package-lock/],
  [
    { 'pnpm-lock.yaml': 'a', 'package-lock.json': '{}', 'package.json': '{"packageManager":"pnpm@10.1.2+sha512.a"}' },
    / pnpm@10.1.2 /,
  ],
])('with %j, the image installs by %s', (files, step) => {
  for (const [file, text] of Object.entries(files)) folder.write(file, text);
  generate(folder.projectOf(one));
  expect(folder.read('deploy/Dockerfile')).toMatch(step);
});

test("Yarn's settings reach a build only if its Dockerfile removes them again", () => {
  const ignoredAfter = (force: boolean) => {
    generate(folder.projectOf(one), { force });
    return folder.read('deploy/Dockerfile.dockerignore');
  };
  expect(ignoredAfter(false)).toContain('!.yarnrc.yml');
  folder.write('deploy/Dockerfile', folder.read('deploy/Dockerfile').replace(' .yarnrc.yml', ''));
  expect(ignoredAfter(false)).not.toContain('!.yarnrc.yml');
  expect(ignoredAfter(true)).toContain('!.yarnrc.yml');
});

test('a service cannot have a name that the chart needs', () => {
  expect(() => checkNames(sampleSystem('alerts'))).toThrow('the chart needs the name alerts');
});

/** Declares a system with a program that is built, one that has an image, and one that runs elsewhere. */
function withPrograms(): System {
  const services = [remote(billing, { build: './python', health: '/up' })];
  const upstreams = [
    upstream('claims', { roles: [], shared: true, image: 'acme/claims:3' }),
    upstream('old', { roles: [], shared: true }),
  ];
  return assembleSystem(declareSystem('sample', { services, upstreams }), services);
}

test("skaffold builds a program's folder, which must have a Dockerfile", () => {
  expect(() => generate(folder.projectOf(withPrograms()))).toThrow('there is no python/Dockerfile for billing-program');
  folder.write('python/Dockerfile', 'FROM scratch');
  generate(folder.projectOf(withPrograms()));
  expect(folder.read('skaffold.yaml')).toMatch(/image: sample-billing-program,?\s+context: python/);
});

test('a new project gets 48 partitions in production, and one that has 12 keeps them', () => {
  const file = 'deploy/chart/values-production.yaml';
  generate(folder.projectOf(one));
  expect(folder.read(file)).toContain('partitions: 48');
  folder.write(file, folder.read(file).replace('partitions: 48', 'partitions: 12'));
  generate(folder.projectOf(two), { force: true });
  expect(folder.read(file)).toMatch(/\nuser:.*partitions: 12\n/s);
});

test("PostgreSQL's connections grow with the services, and stay when services go", () => {
  const limitsOf = (system: System) => {
    generate(folder.projectOf(system));
    return ['values', 'values-production'].map(
      (name) => /maxConnections: (\d+)/.exec(folder.read(`deploy/chart/${name}.yaml`))?.[1],
    );
  };
  const twenty = sampleSystem(...Array.from({ length: 20 }, (_, at) => `desk${at}`));
  expect(limitsOf(two)).toEqual(['250', '500']);
  expect(limitsOf(twenty)).toEqual(['500', '1000']);
  expect(folder.read('deploy/chart/values.yaml')).toContain('limits: { memory: 1792Mi }');
  expect(limitsOf(two)).toEqual(['500', '1000']);
});

test.each(['cloudNativePG: true', 'sessionMs: 15000'])('only a new project gets `%s` in production', (value) => {
  const file = 'deploy/chart/values-production.yaml';
  generate(folder.projectOf(one));
  expect(folder.read(file)).toContain(value);
  folder.write(file, folder.read(file).replace(new RegExp(`.*${value}.*\n`), ''));
  generate(folder.projectOf(two), { force: true });
  expect(folder.read(file)).not.toContain(value);
});

test('compose takes listeners and partitions from the values', () => {
  folder.write('deploy/values.yaml', 'kafka: { partitions: 12 }\nlisteners: { audit: { topics: [a, b], port: 1 } }');
  expect(composeVariables(folder.projectOf(one), [])).toEqual({
    PROJECT: 'sample',
    LISTENERS: 'audit=a,b',
    KAFKA_PARTITIONS: '12',
  });
});

/** Builds a system with retention, whose one aggregate has personal data. */
function withMembers(rules: { closed?: () => boolean }): System {
  const data = z.object({ memberId: z.string(), address: personal(z.string(), { subject: 'memberId' }) });
  const members = contract('members', { commands: { Join: data }, events: { Joined: data } });
  const decide = { Join: (joined: z.output<typeof data>) => members.Joined(joined) };
  const member = aggregate(members, 'member', { id: 'memberId', initial: {}, decide, evolve: {}, ...rules });
  const services = [service(members, [member], { retention: '90d' })];
  return assembleSystem(declareSystem('sample', { services, retention: '90d' }), services);
}

describeWith('helm', () => {
  function render(system: System, ...profiles: string[]): Manifest[] {
    generate(folder.projectOf(system));
    const chart = folder.at('deploy/chart');
    const helm = (...args: string[]) =>
      execFileSync('helm', args, { encoding: 'utf8', stdio: 'pipe', maxBuffer: 64_000_000 });
    const values = ['deploy/values.yaml', ...profiles.map((name) => `deploy/chart/values-${name}.yaml`)];
    return parseManifests(
      helm(
        'template',
        'sample',
        chart,
        '--skip-tests',
        ...KUBERNETES,
        ...values.flatMap((file) => ['--values', folder.at(file)]),
      ),
    );
  }
  const namesOf = (manifests: Manifest[], kind: string) =>
    manifests.flatMap((each) => (each.kind === kind ? [each.metadata.name] : [])).sort();

  test('the notes warn of more pods than the shared PostgreSQL has connections for', () => {
    // `helm template` leaves the notes out.
    const notes =
      '{ kind: Notes, apiVersion: v1, metadata: { name: {{ include "platform.render.notes" . | quote }} } }';
    folder.write('deploy/chart/templates/notes.yaml', notes);
    folder.write(
      'deploy/chart/values-many.yaml',
      '{ rooms: { replicas: 42 }, user: { replicas: 9 }, global: { postgres: { ownClusters: [user] } } }',
    );
    expect(namesOf(render(two, 'production'), 'Notes').join()).not.toContain('WARNING');
    expect(namesOf(render(two, 'production', 'many'), 'Notes').join()).toContain(
      'the 42 pods of the services may open 504 connections, but postgres.maxConnections is 500',
    );
  });

  test("a system's chart has its databases, topics, users, monitors and dashboards, and nothing of the shop", () => {
    const manifests = render(two, 'production', 'scaling');
    expect(namesOf(manifests, 'KafkaTopic')).toEqual(['tradewind.rooms', 'tradewind.user']);
    expect(namesOf(manifests, 'KafkaUser')).toEqual(['ledger', 'operator', 'recover', 'rooms', 'user']);
    expect(namesOf(manifests, 'ServiceMonitor')).toEqual(expect.arrayContaining(['gateway', 'rooms', 'user']));
    expect(namesOf(manifests, 'ConfigMap')).toContain('dashboard-brokers');
    expect(namesOf(manifests, 'Database')).toEqual(['rooms', 'user']);
    expect(findManifest(render(two), 'ConfigMap', 'postgres').data?.['databases.sql']).toContain(
      'create database "user" owner "user"',
    );
    expect(podOf(findManifest(manifests, 'Deployment', 'rooms'))?.spec.containers).toMatchObject([
      { image: 'sample:dev', args: ['platform/deploy/pod/main.ts', 'service', 'rooms/service.ts', 'rooms'] },
    ]);
    expect(JSON.stringify(manifests.filter(({ kind }) => kind !== 'Secret'))).not.toMatch(
      /orders|order-history|customers|settlement/i,
    );
  });

  test.each([
    ['retention', {}],
    ['sample-retention', { partOf: 'hotel' }],
  ])('with retention, the CronJob %s runs each hour, and the servers let it in', (name, options) => {
    const manifests = render({ ...one, retention: '90d', ...options }, 'production');
    expect(findManifest(manifests, 'CronJob', name).spec).toMatchObject({ schedule: '17 * * * *', suspend: false });
    expect(JSON.stringify(findManifest(manifests, 'KafkaUser', name))).toContain('{"type":"cluster"}');
    expect(findManifest(manifests, 'KafkaTopic', 'tradewind.rooms').spec).toMatchObject({
      config: { 'segment.ms': '604800000' },
    });
    const policy = findManifest(manifests, 'NetworkPolicy', 'database-for-sample');
    expect(JSON.stringify(policy.spec)).toContain(`"${name}"`);
  });

  test.each(readRecipes('operate/cluster.md').filter(({ values }) => values.includes('credentials:')))(
    'with retention and the servers of $place, each Secret of a pod is made, or named there',
    ({ values }) => {
      folder.write('deploy/values.yaml', values.replaceAll(/orders|payments/g, 'members'));
      const unmade = findUnmadeSecrets(render(withMembers({ closed: () => true })));
      expect(withoutNamed(unmade, folder.read('deploy/values.yaml'), ['members'])).toEqual([]);
    },
  );

  test("the CronJobs of a part take its services' own Secrets, and otherwise need only the first release's", () => {
    const first = render(one).filter(({ kind }) => /^(Secret|Kafka|KafkaUser)$/.test(kind));
    folder.write('deploy/values.yaml', 'members: { credentials: { postgres: mine, rabbitmq: mine } }');
    const part = render({ ...withMembers({ closed: () => true }), partOf: 'hotel' });
    expect(findUnmadeSecrets([...first, ...part])).toEqual(['mine']);
  });

  test.each([
    [{ closed: () => true }, 'members-credentials'],
    [{}, undefined],
  ])(
    'for an aggregate with personal data and %p, the job of retention reads keys by the Secret %s',
    (rules, secret) => {
      const [container] =
        podOf(findManifest(render(withMembers(rules)), 'CronJob', 'retention'))?.spec.containers ?? [];
      expect(container?.env?.find(({ name }) => name === 'PERSONAL_KEYS_URL')?.valueFrom?.secretKeyRef?.name).toBe(
        secret,
      );
    },
  );

  test('backups must be younger than the retention', () => {
    folder.write('deploy/values.yaml', 'postgres: { backups: { bucket: "s3://b", keepDays: 29 } }');
    expect(namesOf(render({ ...one, retention: '31d' }, 'production'), 'ScheduledBackup')).toEqual(['database.1']);
    expect(() => render({ ...one, retention: '30d' }, 'production')).toThrow('less than the retention of 30 days');
  });

  test("on CloudNativePG, a part brings its roles and its own cluster, and needs no administrator's password", () => {
    folder.write('deploy/values.yaml', 'global: { postgres: { ownClusters: [user] } }');
    const manifests = render({ ...two, partOf: 'hotel' }, 'production');
    expect(['Cluster', 'DatabaseRole'].map((kind) => namesOf(manifests, kind))).toEqual([
      ['database-user'],
      ['database-user.ledger', 'database-user.user', 'rooms'],
    ]);
    expect(JSON.stringify(manifests)).not.toContain('postgres-admin');
  });

  test('Argo CD prunes no data, and waits for no claim that lacks a pod', () => {
    const listener = '{ topics: [tradewind.rooms], image: audit, storage: { size: 1Gi } }';
    folder.write(
      'deploy/values.yaml',
      `ledger: { schedule: "1 1 * * *", storage: { size: 1Gi } }\nlisteners: { audit: ${listener} }`,
    );
    const manifests = render(one);
    const data = manifests.filter(({ kind }) => /^(Kafka|KafkaNodePool|KafkaTopic|PersistentVolumeClaim)$/.test(kind));
    expect(data.map(({ metadata }) => metadata.annotations?.['argocd.argoproj.io/sync-options'])).toEqual(
      Array(5).fill('Prune=false,Delete=false'),
    );
    expect(inPhase(manifests, 'Sync')).toEqual(manifests);
    const pods = JSON.stringify(manifests.filter(({ kind }) => kind !== 'CronJob').map(podOf));
    expect(pods.match(/(?<="claimName":")[^"]+/g)?.sort()).toEqual(namesOf(manifests, 'PersistentVolumeClaim'));
  });

  test("a new path changes no file for which skaffold upgrades the release, and listeners' paths are still checked", () => {
    const project = folder.projectOf(one);
    generate(project);
    const routes = [{ ...project.declared.routes[0]!, path: '/lobby' }, ...project.declared.routes];
    const { written } = generate({ ...project, declared: { ...project.declared, routes } });
    expect(written).toEqual(['deploy/chart/charts/system/files/paths.json', 'deploy/manifest.json']);
    const listener = '{ topics: [tradewind.rooms], image: audit, port: 8000, route: { path: /docs/audit } }';
    folder.write('deploy/values.yaml', `listeners: { audit: ${listener} }`);
    expect(() => render(one)).toThrow('has routes beneath /docs');
  });

  test('Helm accepts the lock, by which Flux sees that no chart is missing', () => {
    generate(folder.projectOf(one));
    const lock = folder.read('deploy/chart/Chart.lock');
    execFileSync('helm', ['dependency', 'build', '--skip-refresh', folder.at('deploy/chart')]);
    expect(folder.read('deploy/chart/Chart.lock')).toBe(lock);
  });

  test('`scaledElsewhere: true` leaves the number of pods to an autoscaler', () => {
    folder.write('deploy/values.yaml', 'rooms: { scaledElsewhere: true }');
    expect(findManifest(render(one), 'Deployment', 'rooms').spec).not.toHaveProperty('replicas');
  });

  test('any version gives valid labels', () => {
    generate(folder.projectOf(one));
    const chart = 'deploy/chart/Chart.yaml';
    folder.write(chart, folder.read(chart).replaceAll(/^(version|appVersion): .*/gm, `$1: 1.0.0+${'a.'.repeat(40)}b`));
    const values = render(one, 'scaling').flatMap(({ metadata }) => Object.values(metadata.labels ?? {}));
    expect(values).toContainEqual(expect.stringMatching(/^platform-1.0.0_a/));
    expect(values.filter((value) => !/^[a-z\d]([\w.-]{0,61}[a-z\d])?$/i.test(value))).toEqual([]);
  });

  test("a setting without a default must be given, as in the manual's recipe", () => {
    const services = [service(contract('bookings'), [settings({ BANK_URL: z.url(), BANK_KEY: z.string() })])];
    const hotel = assembleSystem(declareSystem('sample', { services }), services);
    expect(() => render(hotel)).toThrow('bookings cannot start without BANK_URL, BANK_KEY: set bookings.settings');
    folder.write('deploy/values.yaml', readRecipes('operate/kubernetes.md')[0]?.values ?? '');
    expect(findBlocked(render(hotel))).toEqual([]);
  });

  test('on one database the chart has one Deployment and a CronJob, and no server', () => {
    const manifests = render(two, 'one-database');
    expect(manifests.map(({ kind, metadata }) => `${kind} ${metadata.name}`).sort()).toEqual([
      ...['brokers', 'failover', 'requests', 'sagas', 'service-levels', 'views'].map(
        (name) => `ConfigMap dashboard-${name}`,
      ),
      'CronJob serve-ledger',
      'Deployment serve',
      'NetworkPolicy serve',
      'NetworkPolicy serve-ledger',
      'PodDisruptionBudget serve',
      'PrometheusRule tradewind',
      'Service serve',
      'Service serve-ledger',
      'ServiceAccount serve',
      'ServiceAccount serve-ledger',
      'ServiceMonitor serve',
      'ServiceMonitor serve-ledger',
    ]);
    expect(JSON.stringify(manifests.filter(({ kind }) => kind === 'ConfigMap'))).not.toMatch(/balancer_|Ledger/);
    const selectors = JSON.stringify(manifests)
      .replaceAll('\\', '')
      .match(/\w*service=~?"[^"]*"/g);
    expect(new Set(selectors)).toEqual(new Set(['exported_service="gateway"', 'service="serve"', 'service=~"serve"']));
    expect(podOf(findManifest(manifests, 'Deployment', 'serve'))?.spec.containers).toMatchObject([
      {
        image: 'sample:dev',
        command: ['/app/.toolkit/bin/tradewind'],
        args: ['serve', 'system.ts'],
        securityContext: { readOnlyRootFilesystem: true },
      },
    ]);
  });

  test("a part of another system brings no server, and opens its own ways to that system's pods", () => {
    const manifests = render({ ...one, partOf: 'hotel', external: [contract('bookings')] });
    expect(namesOf(manifests, 'Deployment')).toEqual(['rooms']);
    expect([...namesOf(manifests, 'StatefulSet'), ...namesOf(manifests, 'Kafka')]).toEqual([]);
    expect(namesOf(manifests, 'KafkaUser')).toEqual(['rooms', 'sample-recover']);
    expect(namesOf(manifests, 'Job')).toEqual(['rooms-migration', expect.stringMatching(/^sample-accounts-/)]);
    expect(namesOf(manifests, 'NetworkPolicy').filter((name) => name.endsWith('-for-sample'))).toEqual(
      ['gateway', 'kafka', 'postgres', 'rabbitmq'].map((name) => `${name}-for-sample`),
    );
    expect(podOf(findManifest(manifests, 'Deployment', 'rooms'))?.metadata?.labels).toMatchObject({
      'tradewind.dev/routes': 'announced',
    });
  });

  test("a part has alerts, dashboards, a ledger and the operator's resources, under names that the first release leaves free", () => {
    const first = render(sampleSystem('desk'), 'scaling');
    const manifests = render({ ...one, partOf: 'hotel' }, 'scaling', 'production');
    const isTaken = ({ kind, metadata }: Manifest) => namesOf(first, kind).includes(metadata.name);
    // Both releases are called `sample` here, which Helm would not allow.
    expect(manifests.filter(isTaken).map(({ metadata }) => metadata.name)).toEqual(['sample-accounts']);
    expect(['CronJob', 'ResilientService'].map((kind) => namesOf(manifests, kind))).toEqual([
      ['sample-ledger', 'sample-recover'],
      ['rooms'],
    ]);
    const rules = JSON.stringify(findManifest(manifests, 'PrometheusRule', 'tradewind-sample'));
    expect(rules.match(/(?<="alert":"Tradewind)\w+/g)).toEqual([
      'ServiceDown',
      'ServiceMissing',
      'LedgerBreached',
      'LedgerUnchecked',
    ]);
    const boards = JSON.stringify(findManifest(manifests, 'ConfigMap', 'sample-dashboard-requests'));
    const selectors = (rules + boards).replaceAll('\\', '').match(/(?<=service=~?")[^"]*/g);
    expect(new Set(selectors)).toEqual(new Set(['rooms']));
  });

  test.each([
    ['gateway', 'billing', []],
    ['oneDatabase', 'serve', ['one-database']],
  ])(
    "with %s, a program shares a secret with its caller, and gets nothing of the system's",
    (entrance, caller, profiles) => {
      folder.write('python/Dockerfile', 'FROM scratch');
      expect(() => render(withPrograms(), ...profiles)).toThrow(`${entrance} cannot start without OLD_PROGRAM_URL`);
      const global = {
        image: { registry: 'example.org/' },
        env: [{ name: 'KEY', value: 'ours' }],
        envFrom: [{ secretRef: { name: 'callers' } }],
      };
      folder.write(
        'deploy/values.yaml',
        JSON.stringify({
          global,
          postgres: { backups: { none: true } },
          [entrance]: { settings: { OLD_PROGRAM_URL: 'https://old.example.org:8443' } },
        }),
      );
      const manifests = render(withPrograms(), ...profiles);
      const containerOf = (name: string) => podOf(findManifest(manifests, 'Deployment', name))?.spec.containers[0];
      const valueFrom = { secretKeyRef: { name: 'billing-program-credentials', key: 'TRADEWIND_SECRET' } };
      expect(containerOf('billing-program')).toMatchObject({
        image: 'example.org/sample-billing-program:dev',
        env: [{ name: 'TRADEWIND_SECRET', valueFrom }, { name: 'PORT' }, { name: 'TRADEWIND_URL' }],
        livenessProbe: { httpGet: { path: '/up' } },
      });
      expect(containerOf('billing-program')).not.toHaveProperty('envFrom');
      expect(containerOf('claims-program')).toMatchObject({
        image: 'acme/claims:3',
        readinessProbe: { tcpSocket: {} },
      });
      expect(containerOf(caller)?.env).toContainEqual({ name: 'BILLING_PROGRAM_SECRET', valueFrom });
      expect(findBlocked(manifests)).toEqual([]);
      expect(namesOf(manifests, 'ConfigMap')).toContain('dashboard-load-balancing');
    },
  );

  test("a part runs a program with the manual's values, and lets it reach the gateway", () => {
    const services = [remote(contract('routing', { commands: { Route: z.object({}) } }), { image: 'acme/routing:1' })];
    const recipe = readRecipes('operate/kubernetes.md').find(({ values }) => values.includes('-program:'));
    folder.write('deploy/values.yaml', recipe?.values ?? '');
    const manifests = render(assembleSystem(declareSystem('sample', { services, partOf: 'hotel' }), services));
    expect(findManifest(manifests, 'Deployment', 'routing-program').spec).toMatchObject({ replicas: 3 });
    expect(findManifest(manifests, 'NetworkPolicy', 'gateway-for-sample').spec).toMatchObject({
      ingress: [{ from: [{ podSelector: { matchLabels: { 'app.kubernetes.io/name': 'routing-program' } } }] }],
    });
  });

  test('a release makes the queues of its commands to a partner, and leaves the topic to that', () => {
    const services = [bookingService, roomService];
    const manifests = render(assembleSystem(declareSystem('sample', { services, external: [billing] }), services));
    expect(namesOf(manifests, 'KafkaTopic')).not.toContain('tradewind.billing');
    expect(JSON.parse(findManifest(manifests, 'ConfigMap', 'rabbitmq').data?.['definitions.json'] ?? '')).toMatchObject(
      {
        queues: [{ name: 'billing.charge.dead' }, { name: 'billing.charge', vhost: 'tradewind' }],
        bindings: [{ source: 'tradewind.commands', destination: 'billing.charge' }],
      },
    );
    const bookings = findManifest(manifests, 'Deployment', 'bookings');
    expect(bookings.metadata.annotations).toEqual({ 'tradewind.dev/needs': 'billing' });
    expect(podOf(bookings)?.spec.containers[0]?.env).toContainEqual({
      name: 'KAFKA_EXTERNAL_TOPICS',
      value: 'tradewind.billing',
    });
  });
});
