import { verdict, type BenchmarkResult, type BenchmarkRow, type Headline } from '../result.ts';
import { figure, goalOf, ourFigure, ratioOf, tableRow, verdictOf } from './figures.ts';
import { anchorOf } from './section.ts';
import { byTopic, topicOf } from './topics.ts';

/** Generates docs/evidence/benchmarks.md. */
export function overview(results: BenchmarkResult[]): string[] {
  return [
    '# Benchmarks',
    '',
    'Tradewind beside its peers, in turns on one machine. Each figure links to its method, command, date and hardware.',
    `This table has only figures of ${newestVersions(results).join(' and ')}. [The list below](#all-benchmarks) says for which release each benchmark was last run.`,
    '',
    ...headlineTable(results),
    '',
    '## How to read the tables',
    '',
    '- A figure is the median of the runs. The brackets hold its interval: the least and the greatest run, unless the method says otherwise.',
    '- A ratio above 1 is in our favour, whichever way the figure should go. Its interval is that of the ratios within a turn. Where a result',
    '  has no such pairs, it reaches from our worst run beside the peer’s best to the reverse.',
    '- A goal **holds** if the whole interval reaches it, is **missed** if none of it does, and is **undecided** if the interval spans it.',
    '  A single run has no interval, so its verdict says less.',
    '- There is no ratio where the peer was not measured, or where its figure restates a setting or a deliberate wait.',
    '- Compare figures only within one table. The machines are shared, and their speed varies by a quarter or more from hour to hour.',
    '',
    '## All benchmarks',
    '',
    '| topic | benchmark | last run for | goals that hold | undecided | missed |',
    '|---|---|---|--:|--:|--:|',
    ...byTopic(results).flatMap(([topic, own]) =>
      own.map((result, index) =>
        indexLine(result, index === 0 ? `[${topic.title}](/bench/reports/${topic.file}.md)` : ''),
      ),
    ),
    '',
    '[monolith-or-services.md](/bench/reports/monolith-or-services.md) compares Tradewind with itself: as one process, and as services.',
    '',
    '`make bench` measures, and writes these pages from bench/results ([bench/README.md](/bench/README.md)).',
  ];
}

/**
 * Renders a benchmark's line in the index. The anchor lets a link to `benchmarks.md#title` find the benchmark,
 * whichever page it is on.
 */
function indexLine(result: BenchmarkResult, topic: string): string {
  const count = (wanted: string) => String(result.rows.filter((row) => verdict(row) === wanted).length || '');
  const link = `<a id="${anchorOf(result)}"></a>[${result.title}](${addressOf(result)})`;
  return tableRow([topic, link, result.version, count('holds'), count('undecided'), count('missed')]);
}

/**
 * Renders the table of headline figures. It has only those of the two newest releases.
 * @throws Error if a headline names a row that its benchmark does not have.
 */
export function headlineTable(results: BenchmarkResult[], { readmeOnly = false } = {}): string[] {
  const lines = byTopic(results.filter(({ version }) => newestVersions(results).includes(version)))
    .flatMap(([, own]) => own)
    .flatMap((result) =>
      (result.headlines ?? [])
        .filter(({ readme = false }) => readme || !readmeOnly)
        .flatMap((headline) =>
          headlineCells(result, headline, readmeOnly ? placeInOverview(result) : addressOf(result)),
        ),
    );
  const columns = readmeOnly ? 4 : 6;
  return [
    tableRow(['', 'Tradewind', 'peer', 'ratio', 'goal', 'verdict'].slice(0, columns)),
    `|${['---', '--:', '--:', '--:', '---', '---'].slice(0, columns).join('|')}|`,
    ...lines.map((cells) => tableRow(cells.slice(0, columns))),
  ];
}

/** A newer result without headlines does not count, since it would leave the table empty. */
function newestVersions(results: BenchmarkResult[]): string[] {
  const newestFirst = results.filter(({ headlines }) => headlines).toSorted((a, b) => b.at.localeCompare(a.at));
  return [...new Set(newestFirst.map(({ version }) => version))].slice(0, 2);
}

function headlineCells(result: BenchmarkResult, { what, label, peers }: Headline, link: string): string[][] {
  const rows = result.rows.filter((row) => row.what === what);
  const [first] = rows;
  if (!first) throw new Error(`The headline "${label}" of ${result.name} names the row "${what}", which is not there.`);
  const shown = peers?.flatMap((name) => rows.filter(({ peer }) => peer?.name === name)) ?? rows;
  const ours = [`[${label}](${link})`, `${ourFigure(first)}${unitOf(first)}`];
  return (shown.length ? shown : [withoutPeer(first)]).map((row, index) => [
    ...(index === 0 ? ours : ['', '']),
    row.peer ? `${row.peer.name} ${figure(row.peer.median)}` : '',
    ratioOf(row),
    goalOf(row),
    verdictOf(row),
  ]);
}

function withoutPeer(row: BenchmarkRow): BenchmarkRow {
  return { ...row, peer: null, ratio: null, goal: row.goal && 'ratio' in row.goal ? null : row.goal };
}

const unitOf = ({ unit }: BenchmarkRow) => (unit === '1/s' ? ' a second' : ` ${unit}`);

const addressOf = (result: BenchmarkResult) => `/bench/reports/${topicOf(result.name).file}.md#${anchorOf(result)}`;

const placeInOverview = (result: BenchmarkResult) => `/docs/evidence/benchmarks.md#${anchorOf(result)}`;
