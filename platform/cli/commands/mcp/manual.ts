import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';

const ROOT = path.resolve(import.meta.dirname, '../../../..');
const PAGES = ['docs/README.md', 'docs/{start,build,operate,reference}/*.md', 'platform/cli/README.md'];
const MOST_HITS = 40;
const LONGEST_HIT = 300;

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

/** Finds the lines of the manual that have all of the words, those of the guides first. */
export function searchManual(query: string): string {
  const words = query.toLowerCase().split(/\s+/);
  const hits = listPages().flatMap((page) =>
    read(page)
      .split('\n')
      .filter((line) => words.every((word) => line.toLowerCase().includes(word)))
      .map((line) => `${page}: ${line.slice(0, LONGEST_HIT)}`),
  );
  if (hits.length === 0) return 'No line of the manual has all of these words.';
  const more = hits.length > MOST_HITS ? [`${hits.length - MOST_HITS} more lines match.`] : [];
  return [...hits.slice(0, MOST_HITS), ...more].join('\n');
}
