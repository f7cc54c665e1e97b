import { expect, test } from '@jest/globals';
import { ofDistinctSizes } from '@tradewind/deploy/files/images.ts';
import { readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { serviceNames } from '../harness/shop-processes.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const recipeOf = (folder: string) => readFileSync(path.join(ROOT, folder, 'Dockerfile'), 'utf8');
const services = serviceNames.map((name) => `services/${name}`);

/** Returns the instructions of a Dockerfile's last stage, which is the one that runs. */
function lastStage(recipe: string): [string, string][] {
  const instructions = recipe
    .replaceAll('\\\n', '')
    .split('\n')
    .filter((line) => /^[A-Z]/.test(line))
    .map((line) => [line.slice(0, line.indexOf(' ')), line.slice(line.indexOf(' ') + 1)] as [string, string]);
  return instructions.slice(instructions.findLastIndex(([word]) => word === 'FROM'));
}

test("services' images are built by one recipe, so that they share their layers", () => {
  const [first = '', ...others] = services.map((folder) =>
    recipeOf(folder)
      .replace(/^# Written by .*\n/, '')
      .replaceAll(folder, 'services/NAME')
      .replace(/\nLABEL .*\n$/, ''),
  );
  expect(others.filter((recipe) => recipe !== first)).toEqual([]);
  expect(
    lastStage(first)
      .filter(([, rest]) => rest.includes('services/NAME'))
      .map(([word]) => word),
  ).toEqual(['COPY', 'CMD']);
});

test.each(services)('the bundle of %s has every workspace that its code needs, and no other service', (folder) => {
  const bundling =
    recipeOf(folder)
      .split(/^FROM /m)
      .find((stage) => /^\S+ AS bundled$/m.test(stage)) ?? '';
  const copied = [...bundling.matchAll(/^COPY --from=code \/app\/(\S+) /gm)].map(([, place]) => place);
  expect(copied).toEqual(['platform/bundle', 'platform/library', 'packages', 'services/contracts', folder]);
  const { dependencies } = JSON.parse(readFileSync(path.join(ROOT, folder, 'package.json'), 'utf8')) as {
    dependencies: object;
  };
  const places = Object.keys(dependencies)
    .filter((name) => name.startsWith('@tradewind/'))
    .map((name) => path.relative(ROOT, realpathSync(path.join(ROOT, 'node_modules', name))));
  expect(places.filter((place) => !place.startsWith('packages/') && place !== 'services/contracts')).toEqual([]);
});

test('no recipe is as long as another, whatever their descriptions', () => {
  const lengths = services.map((folder) => Buffer.byteLength(recipeOf(folder)));
  expect(new Set(lengths).size).toBe(lengths.length);
  expect(ofDistinctSizes(['ab', 'cd', 'efg', 'é'])).toEqual(['ab', 'cd\n', 'efg\n', 'é\n\n\n']);
});

test.each([...services, 'platform'])(
  '%s runs as nobody in particular, and its process hears signals itself',
  (folder) => {
    const stage = lastStage(recipeOf(folder));
    const said = (word: string) => stage.filter(([each]) => each === word).map(([, rest]) => rest);
    expect(said('FROM')).toEqual(['node:26-trixie-slim']);
    expect(said('USER')).toEqual([expect.stringMatching(/^[1-9]\d*:[1-9]\d*$/)]);
    expect(said('ENTRYPOINT').map((line) => JSON.parse(line) as string[])).toEqual([['node']]);
    const [command = []] = said('CMD').map((line) => JSON.parse(line) as string[]);
    expect(command.find((word) => word.endsWith('.ts'))).toMatch(new RegExp(`^${folder}/`));
    // The program's files belong to root, and no instruction runs at the start that could write to them.
    expect(
      stage.filter(([word, rest]) => word === 'RUN' || word === 'ADD' || word === 'VOLUME' || rest.includes('--chown')),
    ).toEqual([]);
  },
);

test('no image holds a test, a page or a secret of this folder', () => {
  const ignored = readFileSync(path.join(import.meta.dirname, '../../.dockerignore'), 'utf8')
    .split('\n')
    .filter((line) => line && !line.startsWith('#'));
  expect(ignored[0]).toBe('*');
  expect(ignored.filter((line) => line.startsWith('!'))).toEqual([
    '!package.json',
    '!package-lock.json',
    '!packages',
    '!services',
    '!platform',
    '!operator',
    '!.npmrc',
  ]);
  expect(ignored).toEqual(expect.arrayContaining(['**/node_modules', '**/*.test.ts']));
});
