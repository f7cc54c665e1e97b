import type { BenchmarkResult, BenchmarkRow } from '../result.ts';
import { goalOf, ourFigure, ratioOf, tableRow, verdictOf, withInterval } from './figures.ts';

/** Returns the lines of one benchmark on the page of its topic. */
export function section(result: BenchmarkResult): string[] {
  const { title, finding, method, pictures = [], limits } = result;
  return [
    '',
    `## ${title}`,
    '',
    provenance(result),
    ...(finding === undefined ? [] : ['', finding]),
    '',
    method,
    ...tables(result, ['ours', 'peer']),
    ...pictures.flatMap(({ name: file, alt }) => ['', `![${alt}](/docs/images/${file}.svg)`]),
    '',
    `**What limits it.** ${limits}`,
  ];
}

/** Says by which command, when and where a result was measured. */
export function provenance({ name, version, at, machine, runs }: BenchmarkResult): string {
  return `\`make bench ONLY=${name}\` · Tradewind ${version} · ${at.slice(0, 10)} · ${machine} · ${runs} ${runs === 1 ? 'run' : 'runs'} each`;
}

/** Renders a result's tables. @param sides the titles of our column and of the peer's */
export function tables({ rows, table = [] }: BenchmarkResult, sides: [string, string]): string[] {
  const head = [tableRow(['what', 'unit', ...sides, 'ratio', 'goal', 'verdict']), '|---|---|--:|--:|--:|---|---|'];
  const reasons = new Set(rows.flatMap(({ noRatio }) => noRatio ?? []));
  return [
    ...(rows.length ? ['', ...head, ...rows.map((row, index) => line(row, rows[index - 1]))] : []),
    ...(table.length ? ['', ...wordTable(table)] : []),
    ...[...reasons].flatMap((reason) => ['', `**No ratio.** ${reason}`]),
  ];
}

/** Renders a table row. A further peer of the same figure does not repeat our value. */
function line(row: BenchmarkRow, previous: BenchmarkRow | undefined): string {
  const { what, unit, peer } = row;
  const ours = ourFigure(row);
  const theirs = peer && `${peer.name} ${withInterval(peer)}`;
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

/** Returns the anchor that GitHub makes of the title. */
export const anchorOf = ({ title }: { title: string }) =>
  title
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-');
