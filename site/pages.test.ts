import { expect, test } from '@jest/globals';
import { problemType } from '@tradewind/chassis/http/map-error.ts';
import { findDeadLinks, readSections, relink, toLlmsText, toProblemPages, type Kind } from './pages.ts';

const TREE: Record<string, Kind> = {
  'docs/b.md': 'file',
  lib: 'folder',
  'lib/README.md': 'file',
  bare: 'folder',
  'lib/a.ts': 'file',
};
const kindOf = (file: string) => TREE[file];

test('links lead to pages, to indexes and to source as text, and code is left alone', () => {
  const page = '[b](b.md#x) [lib](../lib) [bare](../bare) [a](../lib/a.ts) [up](#top)\n```\n[no](link)\n```\n';
  expect(relink('docs/a.md', page, kindOf)).toEqual({
    text: '[b](./b.md#x) [lib](./../lib/index.md) bare [a](./../source/lib/a.ts.txt) [up](#top)\n```\n[no](link)\n```\n',
    files: ['docs/b.md', 'lib/README.md', 'lib/a.ts'],
  });
  expect(() => relink('docs/a.md', '[c](c.md)', kindOf)).toThrow('docs/a.md links to docs/c.md');
});

test('a link to a missing file or heading is dead', () => {
  const links = ['/b/#here', '../b/index.html#gone', './c.html', 'https://example.org/'].map(
    (href) => `<a href="${href}">`,
  );
  const site = new Map([
    ['a/index.html', links.join('')],
    ['b/index.html', '<h2 id="here">'],
  ]);
  expect(findDeadLinks(site)).toEqual(['a/index.html links to ../b/index.html#gone', 'a/index.html links to ./c.html']);
});

test('llms.txt says what each page answers', () => {
  const sections = readSections(
    '# Manual\n\n## Build\n\n| [sagas](build/sagas.md) | How? |\n\n## More\n\n[CLI](../cli/README.md#a)\n',
  );
  expect(toLlmsText('A toolkit.', sections)).toBe(
    '# Tradewind\n\n> A toolkit.\n\n## Build\n\n- [Sagas](./docs/build/sagas.md): How?\n\n## More\n\n- [CLI](./cli/index.md)\n',
  );
});

test("a problem's type has a page", () => {
  const pages = toProblemPages('| `row-unknown` | 404 | No row | no | |\n| `store-full` | Not over HTTP |');
  expect([...pages.keys()]).toEqual([`${new URL(problemType('row-unknown')).pathname.slice(1)}.html`]);
});
