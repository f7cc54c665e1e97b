import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { catalogues, problems } from './catalogues.ts';
import { configurationPage } from './configuration.ts';
import { configurations } from './configurations.ts';
import { documents } from './documents.ts';
import { errorsPage } from './errors.ts';
import { manifest } from './shop.ts';
import { staleIn, write } from './stale.ts';

const root = path.resolve(import.meta.dirname, '../..');
const sources = globSync('{packages,services,platform}/**/*.ts', {
  cwd: root,
  exclude: (name) => name.includes('node_modules'),
}).filter((name) => !name.endsWith('.test.ts'));

test('every service that answers with problems of its own is documented', () => {
  const services = sources.flatMap((name) => /^services\/([^/]+)\/http\/problems\.ts$/.exec(name)?.slice(1) ?? []);
  expect(services.length).toBeGreaterThan(0);
  expect(Object.keys(problems)).toEqual(expect.arrayContaining(services.map((name) => `The shop's ${name}`)));
});

test('a code has one status, whichever service answers with it', () => {
  const statuses = new Map<string, Set<number>>();
  for (const kinds of Object.values(problems))
    for (const [code, { status }] of Object.entries(kinds))
      statuses.set(code, (statuses.get(code) ?? new Set()).add(status));
  expect([...statuses].filter(([, each]) => each.size > 1)).toEqual([]);
});

test('every error catalogue is documented', () => {
  const declared = sources.flatMap((name) =>
    [...readFileSync(path.join(root, name), 'utf8').matchAll(/= errorCatalogue\('([^']+)'/g)].map(([, owner]) => owner),
  );
  expect(catalogues.map((each) => each.owner).sort()).toEqual(declared.sort());
});

test('a page of errors says code, status, meaning, whether to try again, and what to do', () => {
  const page = errorsPage(
    { kitchen: { 'oven-cold': { status: 503, title: 'The oven is cold', help: 'Wait | warm it.' } } },
    [],
  );
  expect(page).toContain('### Kitchen');
  expect(page).toContain('| `oven-cold` | 503 | The oven is cold | yes | Wait \\| warm it. |');
});

test('each queue of the shop is a channel or named by one, and each channel is both written and read', () => {
  const { channels, operations } = JSON.parse(documents().get('asyncapi.json')!) as {
    channels: Record<string, object>;
    operations: Record<string, { action: string; channel: { $ref: string } }>;
  };
  for (const queue of manifest.services.flatMap(({ queues }) => queues))
    expect(JSON.stringify(channels)).toContain(queue);
  for (const channel of Object.keys(channels))
    expect(
      Object.values(operations)
        .filter((each) => each.channel.$ref === `#/channels/${channel}`)
        .map((each) => each.action),
    ).toEqual(expect.arrayContaining(['send', 'receive']));
});

test('documents are written once, and stale ones are told by name', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'docs-'));
  const wanted = new Map([
    ['schemas/a.json', '{}\n'],
    ['errors.md', '# Errors\n'],
  ]);
  expect(staleIn(folder, wanted)).toEqual(['errors.md', 'schemas/a.json']);
  write(folder, wanted);
  expect(staleIn(folder, wanted)).toEqual([]);
  writeFileSync(path.join(folder, 'errors.md'), 'edited');
  mkdirSync(path.join(folder, 'adr'));
  writeFileSync(path.join(folder, 'adr/0001.md'), 'written by hand');
  writeFileSync(path.join(folder, 'schemas/gone.json'), '{}');
  expect(staleIn(folder, wanted)).toEqual(['errors.md', 'schemas/gone.json']);
  expect(write(folder, wanted)).toEqual(['errors.md', 'schemas/gone.json']);
  expect(staleIn(folder, wanted)).toEqual([]);
  expect(readFileSync(path.join(folder, 'adr/0001.md'), 'utf8')).toBe('written by hand');
  // Only the dashboard is stale, and no schema.
  expect(staleIn(folder, new Map([['dashboards/a.json', '{}\n']]))).toEqual(['dashboards/a.json']);
  rmSync(folder, { recursive: true });
});

test('every service that is a process is configured, and each of its variables is explained', () => {
  const services = sources.flatMap((name) => /^services\/([^/]+)\/main\.ts$/.exec(name)?.slice(1) ?? []);
  expect(Object.keys(configurations)).toEqual(expect.arrayContaining(services));
  const page = configurationPage(configurations);
  for (const { shape } of Object.values(configurations))
    for (const variable of Object.keys(shape))
      expect(page).toMatch(new RegExp(`^\\| \`${variable}\` \\| \\S.* \\| .* \\|$`, 'm'));
});

test("each variable that a package describes is among the toolkit's, and not only among the shop's", () => {
  const [ofToolkit = ''] = configurationPage(configurations).split('## The example shop');
  const described = sources
    .filter((name) => name.startsWith('packages/'))
    .map((name) => readFileSync(path.join(root, name), 'utf8'))
    .flatMap((text) =>
      text.includes('.describe(') ? (text.match(/(?<=^ {2,4})[A-Z][A-Z_]+(?=: [a-z])/gm) ?? []) : [],
    );
  expect(described).toContain('VIEW_PATIENCE_MS');
  expect(described.filter((variable) => !ofToolkit.includes(`| \`${variable}\` |`))).toEqual([]);
});

test('the reference has each option of a system', () => {
  const source = readFileSync(path.join(root, 'packages/core/systems/system.ts'), 'utf8');
  const options = /^const OPTIONS.*?^};/ms.exec(source)?.[0].match(/\w+(?=: ')/g) ?? [];
  const page = readFileSync(path.join(root, 'docs/reference/declaration.md'), 'utf8');
  const named = page
    .split('## Options of a system')[1]
    ?.split('\n## ')[0]
    ?.match(/^\|[^|]+/gm)
    ?.join();
  expect(options).toContain('platformRole');
  expect(options.filter((option) => !named?.includes(`\`${option}\``))).toEqual([]);
});
