import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { searchPages } from './search.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../..');
const PAGES = ['docs/README.md', 'docs/{start,build,operate,reference}/*.md', 'platform/cli/README.md'];

/** Lists the manual's pages, by their paths from its first page, as that page links to them. */
function listPages(): string[] {
  return PAGES.flatMap((pattern) => globSync(pattern, { cwd: ROOT }).sort()).map((file) => path.relative('docs', file));
}

const read = (page: string) => readFileSync(path.join(ROOT, 'docs', page), 'utf8');

/**
 * Reads a page of the installed version's manual, and no other file.
 * @param link the end of the page's path, as any other page may link to it.
 * @throws Error in one line
 */
export function readPage(link = 'README.md'): string {
  const wanted = link.replace(/#.*/, '').replace(/^(\.\.?\/|docs\/)+/, '');
  const pages = listPages();
  const found = pages.includes(wanted) ? [wanted] : pages.filter((page) => page.endsWith(`/${wanted}`));
  if (found.length === 1) return read(found.join());
  throw new Error(
    found.length === 0
      ? `the manual has no page ${link}; README.md lists its pages`
      : `name one of ${found.join(', ')}`,
  );
}

/** Finds the sections of the manual that fit a question or some words best. */
export function searchManual(query: string): string {
  const contents = read('README.md').split('\n');
  const answersOf = (page: string) => contents.find((line) => line.includes(`](${page})`))?.split('|')[2] ?? '';
  const pages = listPages().filter((page) => page !== 'README.md');
  return searchPages(
    pages.map((page) => ({ path: page, text: read(page), answers: answersOf(page) })),
    query,
  );
}
