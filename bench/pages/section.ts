import type { BenchmarkResult, BenchmarkRow } from '../result.ts';
import { goalOf, ourFigure, ratioOf, tableRow, verdictOf, withInterval } from './figures.ts';

const HEAD = ['| what | unit | ours | peer | ratio | goal | verdict |', '|---|---|--:|--:|--:|---|---|'];

/** Returns the lines of one benchmark on the page of its topic. */
export function section(result: BenchmarkResult): string[] {
  const { name, title, method, machine, at, runs, rows, table = [], pictures = [], ratiosOnly = [], limits } = result;
  const reasons = new Set(rows.flatMap(({ noRatio }) => noRatio ?? []));
  return [
    '',
    `## ${title}`,
    '',
    `\`make bench ONLY=${name}\` · ${at.slice(0, 10)} · ${machine} · ${runs} ${runs === 1 ? 'run' : 'runs'} each`,
    '',
    method,
    ...(rows.length ? ['', ...HEAD, ...rows.map((row, index) => line(row, rows[index - 1], ratiosOnly))] : []),
    ...(table.length ? ['', ...wordTable(table)] : []),
    ...[...reasons].flatMap((reason) => ['', `**No ratio.** ${reason}`]),
    ...pictures.flatMap(({ name: file, alt }) => ['', `![${alt}](../images/${file}.svg)`]),
    '',
    `**What limits it.** ${limits}`,
  ];
}

/** Renders a table row. A further peer of the same figure does not repeat our value. */
function line(row: BenchmarkRow, previous: BenchmarkRow | undefined, ratiosOnly: string[]): string {
  const { what, unit, peer } = row;
  const ours = ratiosOnly.includes('ours') ? '' : ourFigure(row);
  const theirs = peer && (ratiosOnly.includes(peer.name) ? peer.name : `${peer.name} ${withInterval(peer)}`);
  return tableRow([
    ...(previous?.what === what ? ['', '', ''] : [what, unit, ours]),
    theirs ?? '',
    ratioOf(row),
    goalOf(row),
    verdictOf(row),
  ]);
}

function wordTable([titles = [], ...others]: string[][]): string[] {
  return [tableRow(titles), `|${'---|'.repeat(titles.length)}`, ...others.map(tableRow)];
}
