import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { mergeDocuments } from '@tradewind/gateway/http/openapi.ts';
import shop from '@tradewind/shop/system.ts';

interface Manifest {
  version: string;
  workspaces?: string[];
  dependencies?: Record<string, string>;
}

const root = path.join(import.meta.dirname, '../..');
const read = (file: string) => readFileSync(path.join(root, file), 'utf8');
const { version, workspaces = [] } = JSON.parse(read('package.json')) as Manifest;

/** Returns the versions that a manifest gives for itself and for the project's other packages. */
const versionsIn = (manifest: Manifest) => [
  manifest.version,
  ...Object.entries(manifest.dependencies ?? {}).flatMap(([name, wanted]) =>
    /^(@tradewind\/|tradewind$)/.test(name) ? [wanted] : [],
  ),
];

test.each([...workspaces, 'bench'].flatMap((folder) => globSync(`${folder}/package.json`, { cwd: root })))(
  '%s has the version of the release',
  (file) => expect(new Set(versionsIn(JSON.parse(read(file)) as Manifest))).toEqual(new Set([version])),
);

test.each(['package-lock.json', 'bench/package-lock.json'])('%s has the version of the release', (file) => {
  const lock = JSON.parse(read(file)) as { version: string; packages: Record<string, Manifest> };
  const own = Object.entries(lock.packages).filter(([place]) => !place.includes('node_modules/'));
  expect(new Set([lock.version, ...own.flatMap(([, manifest]) => versionsIn(manifest))])).toEqual(new Set([version]));
});

test.each([
  ...globSync('charts/*/Chart.yaml', { cwd: root }).map((file) => [file, /^(?:version|appVersion): (.+)$/gm] as const),
  ['charts/platform/Chart.lock', /^ {2}version: (.+)$/gm],
  ['charts/platform/values-production.yaml', /^ +tag: (.+)$/gm],
  ['README.md', /tradewind-([\d.]+)\.tgz/g],
  ['docs/operate/serve.md', /tradewind-runtime[@-](\d+\.\d+\.\d+)/g],
  ['docs/asyncapi.json', /^ {4}"version": "(.+)"/gm],
])('%s has the version of the release', (file, pattern) => {
  expect(new Set([...read(file).matchAll(pattern)].map(([, found]) => found))).toEqual(new Set([version]));
});

test("the API's OpenAPI document has the version of the release, and that of another system has not", () => {
  expect(mergeDocuments([], { ...shop, routes: [] }).info.version).toBe(version);
  expect(mergeDocuments([], { name: 'any', routes: [] }).info.version).toBe('unversioned');
});

test('the changelog has a section for this version, then one for each earlier release', () => {
  const released = (JSON.parse(read('compat/releases.json')) as { version: string }[]).map((each) => each.version);
  const sections = [...read('CHANGELOG.md').matchAll(/^## (\S+)/gm)].map(([, found]) => found);
  expect(sections).toEqual([...new Set([version, ...released.reverse()])]);
});
