import { readFileSync } from 'node:fs';
import path from 'node:path';
import { withRelativeLinks } from '../../scripts/docs-generator/links.ts';
import { staleIn, write } from '../../scripts/docs-generator/stale.ts';
import { capacityPage } from '../../e2e/kind/harness/capacity.ts';
import type { BenchmarkResult } from '../result.ts';
import { calculatedCapacity } from './capacity.ts';
import { headlineTable, overview } from './overview.ts';
import { section } from './section.ts';
import { byTopic } from './topics.ts';
import { topologiesPage } from './topologies.ts';

const ROOT = path.join(import.meta.dirname, '../..');
const GENERATED = '<!-- Written by `make docs` from bench/results. -->';
const README_FIGURES = /(?<=<!-- figures: .* -->\n)[^]*?(?=<!-- end of figures -->)/;

/** Writes the pages and the README's table of figures. @returns the files that changed. */
export const writePages = (results: BenchmarkResult[]): string[] => write(ROOT, files(results));

export const stalePages = (results: BenchmarkResult[]): string[] => staleIn(ROOT, files(results));

function files(results: BenchmarkResult[]): Map<string, string> {
  const page = (lines: string[]) => [GENERATED, '', ...lines, ''].join('\n');
  const topics = byTopic(results).map(([{ file, title }, own]): [string, string] => [
    `bench/reports/${file}.md`,
    page([
      `# ${title}`,
      '',
      'Part of [the benchmarks](/docs/evidence/benchmarks.md), which say [how to read the tables](/docs/evidence/benchmarks.md#how-to-read-the-tables).',
      ...own.flatMap(section),
    ]),
  ]);
  const all: [string, string][] = [
    ['README.md', readme(results)],
    ['docs/evidence/benchmarks.md', page(overview(results))],
    ['bench/reports/monolith-or-services.md', page(topologiesPage(results))],
    ...capacity(results),
    ...topics,
  ];
  return new Map(all.map(([file, text]) => [file, withRelativeLinks(file, text)]));
}

/** Puts the calculated section into docs/evidence/capacity.md, and keeps those that `make e2e-rate` has measured. */
function capacity(results: BenchmarkResult[]): [string, string][] {
  const [file, calculated] = ['docs/evidence/capacity.md', calculatedCapacity(results)];
  return calculated ? [[file, capacityPage(readFileSync(path.join(ROOT, file), 'utf8'), calculated)]] : [];
}

function readme(results: BenchmarkResult[]): string {
  const text = readFileSync(path.join(ROOT, 'README.md'), 'utf8');
  if (!README_FIGURES.test(text)) throw new Error('README.md has lost the comments around its table of figures.');
  const table = headlineTable(results, { readmeOnly: true });
  return text.replace(README_FIGURES, () => `\n${table.join('\n')}\n\n`);
}
