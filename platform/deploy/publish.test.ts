import { beforeEach, expect, test } from '@jest/globals';
import { sampleSystem } from '../../test/systems/sample-system.ts';
import { useProjectFolder } from './conformance/sample-project.ts';
import { generate } from './generate.ts';
import { publishImages, type PublishSettings } from './publish.ts';

const folder = useProjectFolder();
const image = { repository: 'sample', dockerfile: 'Dockerfile' };

beforeEach(() => {
  for (const file of ['system.ts', 'rooms/service.ts', 'Dockerfile']) folder.write(file, '');
  folder.standIn('docker', `[ "$1" != push ] || echo "$2" >>'${folder.at('.pushed')}'`);
});

/** The project has its own Dockerfile, which spares the test from packing Tradewind. */
async function publish(tag: string, more: Partial<PublishSettings> = {}): Promise<string[]> {
  const project = {
    ...folder.projectOf(sampleSystem('rooms')),
    imagePerService: { ...image, template: 'Dockerfile', tools: image },
  };
  generate(project);
  const settings = { registry: 'example.org', platform: undefined, push: true, say: () => undefined };
  return (await publishImages(project, { ...settings, tag, ...more })).images;
}

test('an image that was only built is pushed by the next run that pushes, and then counts', async () => {
  await publish('one', { push: false });
  expect(await publish('two', { push: false })).toEqual([]);
  await publish('one');
  await publish('three');
  expect(folder.read('.pushed')).toBe('example.org/sample:one\n');
});

test('`all` builds unchanged sources again, but not under a tag that is in use', async () => {
  await publish('one');
  await expect(publish('one', { all: true })).rejects.toThrow('choose a new --tag');
  expect(await publish('two', { all: true })).toEqual(['example.org/sample:two']);
});

test('a push that fails leaves the file of tags as it was', async () => {
  await publish('one');
  const before = folder.read('deploy/images.yaml');
  folder.standIn('docker', '[ "$1" != push ] || { echo denied >&2; exit 1; }');
  await expect(publish('two', { all: true })).rejects.toThrow('docker: denied');
  expect(folder.read('deploy/images.yaml')).toBe(before);
});
