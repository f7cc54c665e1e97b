import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { describeForwarded } from '@tradewind/deploy/cluster/forward.ts';
import { serviceNames } from '../harness/shop-processes.ts';
import { describeWith } from '../harness/describe-with.ts';
import { renderManifests } from '../../charts/test/helm.ts';
import { podOf, findManifest } from '../../charts/test/manifest.ts';
import { isInBuildContext, isSourceOf } from './build-context.ts';
import { resourceSelector, pipeline, profileNames, ROOT } from './config.ts';
import { changedLabels, showsImages } from './labels.ts';
import type { Pipeline } from './pipeline.ts';
import { applied } from './profile.ts';
import { helmArgs, type Tags } from './release.ts';
import { syncOf } from './sync.ts';

const images = [...serviceNames, 'platform'].map((name) => `tradewind/${name}`);
const built = (config: Pipeline): Tags => new Map(config.build.artifacts.map(({ image }) => [image, 'built']));
const [release] = pipeline().deploy.helm.releases;
const text = (file: string) => readFileSync(path.join(ROOT, file), 'utf8');

const listFiles = () =>
  globSync(['*', '.npmrc', '{packages,services,platform,operator}/**'], {
    cwd: ROOT,
    exclude: ['**/node_modules'],
  }).filter((file) => statSync(path.join(ROOT, file)).isFile());

test('it builds what make images builds, each to the stage that a profile names', () => {
  const ofMake = /^IMAGES := (.*)$/m
    .exec(text('Makefile'))?.[1]
    ?.split(' ')
    .map((name) => `tradewind/${name}`);
  for (const profile of [[], ['failures'], ['production']])
    expect(
      pipeline(...profile)
        .build.artifacts.map(({ image }) => image)
        .sort(),
    ).toEqual(ofMake?.toSorted());
  expect([...images].sort()).toEqual([...(ofMake ?? [])].sort());
  for (const {
    docker: { dockerfile, target },
  } of pipeline().build.artifacts)
    expect([dockerfile, text(dockerfile)]).toEqual([
      dockerfile,
      expect.stringMatching(new RegExp(`^FROM \\S+ AS ${target}$`, 'm')),
    ]);
  expect(pipeline('production').build.artifacts.filter(({ docker, sync }) => docker.target ?? sync)).toEqual([]);
});

test('a stage for development belongs to the user that its files are changed by, and runs what the last one runs, anew when a file changes', () => {
  const watching = ['platform/kubernetes/restart/main.ts', 'packages', 'services/contracts', 'services/shop'];
  for (const name of serviceNames) {
    const stages = text(`services/${name}/Dockerfile`).split(/^FROM /m);
    const [development = '', last = ''] = [stages.find((stage) => /^\S+ AS development$/m.test(stage)), stages.at(-1)];
    expect(development.match(/--chown=1000:1000/g)).toHaveLength(3);
    const command = (stage: string) => JSON.parse(/^CMD (.*)$/m.exec(stage)?.[1] ?? '[]') as string[];
    expect(command(development).filter((word) => ![...watching, `services/${name}`].includes(word))).toEqual(
      command(last),
    );
  }
});

describe('sync', () => {
  const [first] = pipeline().build.artifacts;
  const changed = (file: string) => syncOf(first!, [{ file, text: 'x' }], '/app');

  test('every file of an image is synced to its place, except what is installed', () => {
    const files = listFiles().filter(isInBuildContext);
    const isSynced = (file: string) => {
      const sync = changed(file);
      return sync !== 'rebuild' && [...sync.write.keys()].join() === `/app/${file}`;
    };
    expect(files).toEqual(expect.arrayContaining(['operator/main.ts', 'package-lock.json']));
    expect(files.filter((file) => !isSynced(file))).toEqual(
      files.filter((file) => /(package(-lock)?\.json|\.npmrc)$/.test(file)),
    );
  });

  test.each([
    'k8s/values/tour.yaml',
    'services/shop/docs/tour.md',
    'operator/README.md',
    'operator/plan/plan.test.ts',
    'charts/operator/values.yaml',
    'packages/log/dist/port.js',
    'operator/.main.ts.swp',
    'operator/main.ts~',
    'services/.DS_Store',
  ])('%s is in no image, so saving it builds none', (file) => {
    expect(isInBuildContext(file)).toBe(false);
  });

  test.each([
    ['services/payments/service.ts', ['payments', 'platform']],
    ['services/gateway/main.ts', ['gateway', 'platform']],
    ['services/shop/objectives.ts', ['platform']],
    ['platform/console/page/main.tsx', ['platform']],
    ['operator/main.ts', ['platform']],
    ['services/contracts/ids.ts', [...serviceNames, 'platform']],
    ['packages/chassis/clock.ts', [...serviceNames, 'platform']],
    ['package-lock.json', [...serviceNames, 'platform']],
  ])('%s reaches only the images that can load it', (file, names) => {
    const reached = pipeline().build.artifacts.filter(({ docker }) => isSourceOf(docker.dockerfile, file));
    expect(reached.map(({ image }) => image).sort()).toEqual(names.map((name) => `tradewind/${name}`).sort());
  });

  test('the rules are the same for all images', () => {
    for (const { sync } of pipeline().build.artifacts) expect(sync?.manual).toEqual(first!.sync?.manual);
  });

  test('rules are read as skaffold reads them', () => {
    const artifact = {
      image: 'x',
      docker: { dockerfile: 'x' },
      sync: {
        manual: [
          { src: 'src/**/*.ts', dest: 'lib', strip: 'src/' },
          { src: 'src/*.ts', dest: '/top' },
          { src: 'src/page/**/*.{css,tsx}', dest: '.' },
        ],
      },
    };
    const saved = (...files: string[]) =>
      syncOf(
        artifact,
        files.map((file) => ({ file, text: file })),
        '/app',
      );
    expect(saved('src/a.ts', 'src/b/c.ts')).toEqual({
      write: new Map([
        ['/app/lib/a.ts', 'src/a.ts'],
        ['/top/src/a.ts', 'src/a.ts'],
        ['/app/lib/b/c.ts', 'src/b/c.ts'],
      ]),
      remove: [],
    });
    expect(saved('src/page/main.tsx')).toEqual({
      write: new Map([['/app/src/page/main.tsx', 'src/page/main.tsx']]),
      remove: [],
    });
    expect(saved('src/a.ts', 'other.json')).toBe('rebuild');
    expect(syncOf(artifact, [{ file: 'src/b/c.ts', text: undefined }], '/app')).toEqual({
      write: new Map(),
      remove: ['/app/lib/b/c.ts'],
    });
    expect(syncOf({ image: 'x', docker: { dockerfile: 'x' } }, [{ file: 'src/a.ts', text: '' }], '/app')).toBe(
      'rebuild',
    );
  });
});

describe('profiles', () => {
  test('each of them applies, alone and to the end', () => {
    expect(profileNames()).toEqual([
      'failures',
      'production',
      ...pipeline()
        .build.artifacts.map(({ image }) => image.replace('tradewind/', ''))
        .filter((name) => name !== 'platform'),
    ]);
    for (const name of profileNames()) expect(pipeline(name).deploy.helm.releases).toHaveLength(1);
    expect(pipeline('production', 'failures').deploy.helm.releases[0]?.valuesFiles).toEqual([
      'charts/platform/values.yaml',
      'charts/platform/values-failures.yaml',
    ]);
  });

  test.each(serviceNames)('%s builds that one, and sets nothing else', (name) => {
    const config = pipeline(name);
    const find = (wanted: string) => pipeline().build.artifacts.find(({ image }) => image === `tradewind/${wanted}`);
    // The profile's only image takes over the hook of the tools' image.
    expect(config.build.artifacts).toEqual([{ ...find(name), sync: find('platform')!.sync }]);
    const args = helmArgs(config.deploy.helm.releases[0]!, 'upgrade', {
      flags: config.deploy.helm.flags,
      tags: built(config),
    });
    expect(args).toEqual(
      expect.arrayContaining(['--reset-then-reuse-values', `${name}.image.tag=built`, `${name}.development=true`]),
    );
    expect(
      args.filter((each) => each.includes('=') && !each.startsWith('--')).every((each) => each.startsWith(`${name}.`)),
    ).toBe(true);
    expect(args).not.toContain('-f');
  });

  test('a path that is not there is an error', () => {
    expect(() =>
      applied(pipeline(), { name: 'x', patches: [{ path: '/deploy/helm/releases/3/name', value: 'x' }] }),
    ).toThrow('invalid path');
    expect(() => applied(pipeline(), { name: 'x', patches: [{ path: '/deploy/helm/release', value: 'x' }] })).toThrow(
      'invalid patch',
    );
    expect(() => pipeline('production', 'orders', 'failures')).toThrow('invalid patch');
  });
});

test('files and ports that it names are there, and differ', () => {
  const {
    deploy: {
      helm: { releases },
    },
    portForward,
  } = pipeline('failures');
  for (const { chartPath, valuesFiles = [] } of releases)
    expect([chartPath, ...valuesFiles].filter((file) => !existsSync(path.join(ROOT, file)))).toEqual([]);
  expect(new Set(portForward.map(({ localPort }) => localPort)).size).toBe(portForward.length);
  expect(pipeline().build.local).toMatchObject({ push: false, useDockerCLI: true });
  expect(text('skaffold.env')).toMatch(/^DOCKER_BUILDKIT=1$/m);
});

test('make up installs the values of the tour, as skaffold does, unless others are named; make install names none', () => {
  const valuesOf = (...args: string[]) => {
    const commands = execFileSync('make', ['--dry-run', ...args], {
      cwd: ROOT,
      encoding: 'utf8',
      env: { PATH: process.env.PATH },
    });
    return /--install tradewind .*\n.*--values (\S+)/.exec(commands)?.[1];
  };
  expect(release?.valuesFiles).toEqual(['k8s/values/development.yaml', valuesOf('up')]);
  expect([valuesOf('up', 'VALUES=mine.yaml'), valuesOf('install')]).toEqual(['mine.yaml', undefined]);
});

test("the tour's page has the command for Grafana's password that skaffold prints", () => {
  const printed = describeForwarded({ grafana: 'http://127.0.0.1:3000', prometheus: null }, 'kind-tradewind');
  expect(text('services/shop/docs/tour.md')).toContain(/kubectl .*admin-password.*/.exec(printed)![0]);
});

describeWith('helm', () => {
  const args = (...profiles: string[]) => {
    const config = pipeline(...profiles);
    const { valuesFiles = [], ...rest } = config.deploy.helm.releases[0]!;
    const given = helmArgs({ ...rest, valuesFiles: valuesFiles.map((file) => path.join(ROOT, file)) }, 'install', {
      flags: config.deploy.helm.flags,
      tags: built(config),
    });
    // The last argument, --wait, is dropped, since `helm template` does not know it.
    return given.slice(given.indexOf('--set'), -1);
  };
  const containerOf = (manifests: ReturnType<typeof renderManifests>, name: string) =>
    podOf(findManifest(manifests, 'Deployment', name))!.spec.containers[0]!;

  test('every image that is built is what its pods and jobs run', () => {
    const manifests = renderManifests([], ...args());
    const ours = manifests
      .flatMap((manifest) => podOf(manifest)?.spec.containers ?? [])
      .map(({ image }) => image)
      .filter((image) => image.startsWith('tradewind/'));
    expect([...new Set(ours)].sort()).toEqual(images.map((image) => `${image}:built`).sort());
  });

  test('a container whose files are changed can be written to, and is not begun anew by its kubelet; nothing else is different', () => {
    const [developed, usual] = [renderManifests([], ...args()), renderManifests([], ...args('production'))];
    for (const name of [...serviceNames, 'console']) {
      const {
        securityContext,
        startupProbe,
        livenessProbe,
        args: command,
        volumeMounts,
        ...rest
      } = containerOf(developed, name);
      expect([name, securityContext?.readOnlyRootFilesystem, startupProbe]).toEqual([name, false, undefined]);
      expect(livenessProbe).toEqual({ ...containerOf(usual, name).livenessProbe, failureThreshold: 100_000 });
      expect(command).toEqual(
        name === 'console' ? expect.arrayContaining(['platform/kubernetes/restart/main.ts']) : undefined,
      );
      expect(volumeMounts?.map(({ mountPath }) => mountPath)).toContain('/etc/tradewind-saved');
      expect({ ...containerOf(usual, name), image: rest.image, env: rest.env }).toMatchObject(rest);
    }
  });

  test('the operator comes too, restarts on a synced file, and scales and probes services that send traces', () => {
    const manifests = renderManifests([], ...args());
    const { args: command, securityContext, livenessProbe } = containerOf(manifests, 'tradewind-operator');
    expect(command?.slice(-4)).toEqual([
      'platform/kubernetes/restart/main.ts',
      'operator/main.ts',
      'packages',
      'operator',
    ]);
    expect([securityContext?.readOnlyRootFilesystem, livenessProbe]).toEqual([false, undefined]);
    expect(findManifest(manifests, 'ResilientService', 'orders').spec).toHaveProperty('signals');
    expect(findManifest(manifests, 'ResilientService', 'customers').spec).toHaveProperty('health');
    expect(findManifest(manifests, 'Deployment', 'customers').spec).toMatchObject({ replicas: 3 });
    expect(containerOf(manifests, 'orders').env?.map(({ name }) => name)).toContain('OTEL_EXPORTER_OTLP_ENDPOINT');
  });

  test('without that, as in production, none can be written to', () => {
    const manifests = renderManifests([], ...args('production'));
    for (const name of [...serviceNames, 'console', 'tradewind-operator'])
      expect(containerOf(manifests, name)).toMatchObject({
        image: expect.stringMatching(/:built$/),
        securityContext: { readOnlyRootFilesystem: true },
        livenessProbe: expect.anything(),
      });
  });

  test('labels of a run reach no pod that would be rolled for them, and no volume claim, which cannot be changed', () => {
    const manifests = renderManifests([], ...args('failures'));
    const changed = (kind: string, selector = resourceSelector()) => [
      ...new Set(manifests.filter((each) => each.kind === kind).flatMap((each) => changedLabels(each, selector))),
    ];
    expect([changed('Deployment'), changed('StatefulSet'), changed('Kafka')]).toEqual([
      ['.metadata.labels'],
      ['.metadata.labels'],
      [],
    ]);
    const none = { allow: [], deny: [] };
    expect([changed('StatefulSet', none), changed('Kafka', none)]).toEqual([
      ['.metadata.labels', '.spec.template.metadata.labels'],
      ['.metadata.labels'],
    ]);
  });

  test('skaffold finds the images of all Deployments, and so prints their logs', () => {
    const deployments = renderManifests([], ...args()).filter(({ kind }) => kind === 'Deployment');
    const hidden = (selector: ReturnType<typeof resourceSelector>) =>
      deployments.filter((each) => !showsImages(each, selector)).map(({ metadata }) => metadata.name);
    expect(hidden(resourceSelector())).toEqual([]);
    expect(hidden({ allow: [], deny: [{ groupKind: 'Deployment.apps', labels: [] }] })).toContain('orders');
  });

  test('with the profile for failures there are two of each', () => {
    const manifests = renderManifests([], ...args('failures'));
    for (const name of serviceNames)
      expect(findManifest(manifests, 'Deployment', name).spec).toMatchObject({ replicas: 2 });
  });
});

test('a template that names an image which is not built is an error', () => {
  expect(() => helmArgs(release!, 'upgrade', { flags: pipeline().deploy.helm.flags, tags: new Map() })).toThrow(
    'there is no IMAGE_REPO_tradewind_',
  );
});
