import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { sampleSystem } from '../../../test/systems/sample-system.ts';
import type { Pipeline } from '../../../test/skaffold/pipeline.ts';
import { applied, type Profile } from '../../../test/skaffold/profile.ts';
import { syncOf } from '../../../test/skaffold/sync.ts';
import { useProjectFolder } from '../conformance/sample-project.ts';
import { generate } from '../generate.ts';

const folder = useProjectFolder();

function generated() {
  generate(folder.projectOf(sampleSystem('rooms')));
  return parse(folder.read('skaffold.yaml')) as Pipeline & { profiles: Profile[] };
}

function expectNoSync({ build, deploy }: Pipeline): void {
  expect(build.artifacts).toEqual([{ image: 'sample', docker: { dockerfile: 'deploy/Dockerfile' } }]);
  expect(deploy.helm.releases[0]?.valuesFiles).toEqual(['deploy/values.yaml']);
}

test("a user's files are synced to their places in the image, and a change of packages builds it again", () => {
  const [artifact] = generated().build.artifacts;
  const placesOf = (file: string) => {
    const sync = syncOf(artifact!, [{ file, text: '' }], '/app/.toolkit');
    return sync === 'rebuild' ? [] : [...sync.write.keys()];
  };
  const synced = ['system.ts', 'rooms/service.ts', 'migrations/002.sql', 'prices.json', 'deploy/manifest.json'];
  expect(synced.flatMap(placesOf)).toEqual(synced.map((file) => `/app/${file}`));
  expect(
    ['package.json', 'package-lock.json', 'pnpm-lock.yaml', 'yarn.lock', 'deploy/tradewind.tgz'].flatMap(placesOf),
  ).toEqual([]);
});

test('a service restarts on a synced file, and its migration still ends', () => {
  generated();
  const { rooms } = parse(folder.read('deploy/chart/values-development.yaml')) as { rooms: { args: string[] } };
  expect(rooms.args.join(' ')).toBe(
    'platform/kubernetes/restart/main.ts platform/deploy/pod/main.ts /app -- service rooms/service.ts rooms',
  );
  expect(rooms).not.toHaveProperty('migration');
});

test('the profile production has neither the image nor the values for development', () => {
  const config = generated();
  expectNoSync(
    applied(
      config,
      config.profiles.find(({ name }) => name === 'production')!,
    ),
  );
});

test('a Dockerfile of the user without the stage for development is built as it is', () => {
  folder.write('deploy/Dockerfile', 'FROM node:26-trixie-slim\n');
  expectNoSync(generated());
});

test('on one database, the Service serve is forwarded', () => {
  folder.write('deploy/values.yaml', 'runAs: { services: false, oneDatabase: true }\n');
  expect(generated().portForward).toMatchObject([{ resourceName: 'serve' }]);
});

test("a project's own changes of the configuration meet no sync and no hook that it has not asked for", () => {
  generate({ ...folder.projectOf(sampleSystem('rooms')), skaffold: (config) => config });
  expectNoSync(parse(folder.read('skaffold.yaml')) as Pipeline);
  expect(folder.read('skaffold.yaml')).not.toContain('cluster-values');
});

test('with an image for each service, a save runs `generate` once, also in the profile of one service', () => {
  folder.write('Dockerfile', 'FROM node AS development\n');
  const project = folder.projectOf(sampleSystem('rooms'));
  const tools = { repository: 'tools', dockerfile: 'Dockerfile' };
  const imagePerService = { template: 'Dockerfile', repository: '{{name}}', dockerfile: '{{name}}/Dockerfile', tools };
  generate({ ...project, imagePerService, development: { ...project.development, enabled: true } });
  const config = parse(folder.read('skaffold.yaml')) as ReturnType<typeof generated>;
  const generating = ({ build }: Pipeline) =>
    build.artifacts.filter((each) => JSON.stringify(each).includes('tradewind generate')).map(({ image }) => image);
  const rooms = config.profiles.find(({ name }) => name === 'rooms')!;
  expect([config, applied(config, rooms)].map(generating)).toEqual([['tools'], ['rooms']]);
});
