import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { commandDefinitions, eventDefinitions } from '@tradewind/contracts/catalogue.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';

interface Link {
  text: string;
  target: string;
  anchor?: string;
}

const root = path.resolve(import.meta.dirname, '../..');
const read = (file: string) => readFileSync(path.join(root, file), 'utf8');
const pages = globSync('**/*.md', { cwd: root, exclude: ['**/node_modules/**', '.*/**', 'site/dist/**'] }).sort();

/** Returns a page without its fenced code, whose brackets are not links. */
const proseOf = (page: string) => read(page).replace(/^```.*?^```/gms, '');

const codeSpansIn = (text: string) => [...text.matchAll(/`([^`\n]+)`/g)].map(([, code = '']) => code);

/** Links to files of this repository, from its root. */
function linksIn(page: string): Link[] {
  return [...proseOf(page).matchAll(/\[([^\]]*)\]\(([^)\s]+)\)/g)].flatMap(([, text = '', url = '']) => {
    if (/^[a-z]+:/.test(url)) return [];
    const [file, anchor] = url.split('#');
    const target = file ? path.join(path.dirname(page), file) : page;
    return [{ text, target, ...(anchor && { anchor }) }];
  });
}

/** Anchors of a page's headings, as GitHub makes them, and those that the page sets itself. */
function anchorsOf(page: string): string[] {
  const headings = [...proseOf(page).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => heading.toLowerCase());
  const explicit = [...proseOf(page).matchAll(/<a id="([^"]+)">/g)].map(([, id = '']) => id);
  return [...explicit, ...headings.map((heading) => heading.replace(/[^\p{L}\p{N}\s_-]/gu, '').replaceAll(' ', '-'))];
}

/** Whether a file declares `Name`, or `Name.member` of a class or interface. */
function isDeclared(file: string, code: string): boolean {
  const [name = '', member] = code.split('.');
  const source = read(file);
  const declared = new RegExp(`^(export )?(async )?(const|function|class|interface|type) ${name}\\b`, 'm').test(source);
  return (
    declared && (member === undefined || new RegExp(`^\\s+(async |readonly )?${member}\\??[(<:]`, 'm').test(source))
  );
}

const isBroken = ({ target, anchor }: Omit<Link, 'text'>) =>
  !existsSync(path.join(root, target)) ||
  (anchor && statSync(path.join(root, target)).isFile() && !anchorsOf(target).includes(anchor));

test('links lead to files and headings that exist', () => {
  expect(
    pages.flatMap((page) =>
      linksIn(page)
        .filter(isBroken)
        .map((link) => ({ page, ...link })),
    ),
  ).toEqual([]);
});

test('files that are named exist; NAME stands for any', () => {
  const isFile = /^(bench|charts|docs|e2e|k8s|packages|platform|scripts|services|test)\/[\w./-]+\.\w+$/;
  const missing = (file: string) => globSync(file.replaceAll('NAME', '*'), { cwd: root }).length === 0;
  const named = pages
    .filter((page) => page !== 'CHANGELOG.md') // The changelog is skipped, since it names files as they were.
    .flatMap((page) => codeSpansIn(proseOf(page)).map((file) => ({ page, file })));
  expect(named.filter(({ file }) => isFile.test(file) && missing(file))).toEqual([]);
});

test('a name that links to source code is declared there', () => {
  const named = pages.flatMap((page) =>
    linksIn(page).flatMap(({ text, target }) => {
      const [, name] = /^`([A-Za-z]\w*(?:\.\w+)?)`$/.exec(text) ?? [];
      return name && target.endsWith('.ts') && !target.endsWith(`/${name}`) ? [{ page, name, target }] : [];
    }),
  );
  expect(named.length).toBeGreaterThan(20);
  expect(named.filter(({ name, target }) => !isDeclared(target, name))).toEqual([]);
});

test('the page about one order names events and commands of the catalogue', () => {
  const messages = { ...eventDefinitions, ...commandDefinitions, ...notifications.events };
  const withoutLinks = proseOf('services/shop/docs/one-order.md').replace(/\[[^\]]*\]\([^)]*\)/g, '');
  const named = codeSpansIn(withoutLinks).filter((code) => /^([A-Z][a-z]+){2,}$/.test(code));
  expect(named.length).toBeGreaterThan(20);
  expect(named.filter((name) => !(name in messages))).toEqual([]);
});
