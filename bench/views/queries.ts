import { withBed } from '../../test/bed/bed.ts';
import { startDatabaseServer } from '../../test/bed/postgres.ts';
import type { Benchmark } from '../benchmark.ts';
import { row, type BenchmarkRow } from '../result.ts';
import { HALLS, MAX_CENTS, openSales, SALES_OF_A_BUYER, wordOf, WORDS, type Sales } from './sales.ts';

const FULL = { rows: 100_000, runs: 9, queries: 100 };
const SHORT = { rows: 1_000, runs: 1, queries: 2 };

const anyBuyer = ({ rows, below }: Sales) => ({ buyerId: `buyer-${below(rows / SALES_OF_A_BUYER)}` });

const QUERIES: Record<string, (sales: Sales) => Promise<unknown>> = {
  'a row by its key': ({ reader, rows, below }) => reader.get(`sale-${below(rows)}`),
  'a filter': (sales) => sales.reader.list({ where: anyBuyer(sales) }),
  'a range': ({ reader, below }) => reader.list({ range: { cents: { gte: below(MAX_CENTS) } } }),
  'two pages, descending from any value': async ({ reader, below }) => {
    const query = { sort: '-cents', range: { cents: { lt: below(MAX_CENTS) } } } as const;
    return reader.list({ ...query, cursor: (await reader.list(query)).nextCursor });
  },
  'a filter, sorted': (sales) => sales.reader.list({ where: anyBuyer(sales), sort: '-cents' }),
  'a word': ({ reader, below }) => reader.list({ search: wordOf(below(WORDS)) }),
  'a prefix of ten words': ({ reader, below }) => reader.list({ search: wordOf(below(WORDS)).slice(0, -1) }),
  'a common prefix and a rare word': ({ reader, rows, below }) => reader.list({ search: `word row${below(rows)}x` }),
  'the totals of one group': (sales) => sales.reader.totals('perBuyer', { where: anyBuyer(sales) }),
  [`the totals of all rows, in ${HALLS} groups`]: ({ reader }) => reader.totals('perHall'),
};

/** The index cannot tell that two words are in one row, so this query has no goal. */
const UNBOUNDED: typeof QUERIES = {
  'two common words that seldom meet': ({ reader, below }) =>
    reader.list({ search: `${wordOf(below(WORDS))} ${wordOf(below(WORDS))}` }),
};

/** Measures each kind of query of a view, and again with ten times the rows. */
export const viewQueries: Benchmark = ({ short, say }) =>
  withBed('views', async (bed) => {
    const size = short ? SHORT : FULL;
    const server = await startDatabaseServer(bed);
    const open = async (database: string, rows: number) => {
      say(`  folding ${describe({ rows })}`);
      const sales = await openSales(server.url(database), rows);
      bed.defer(sales.close);
      return sales;
    };
    await server.createDatabases(['few', 'many']);
    const sides = [await open('few', size.rows), await open('many', 10 * size.rows)] as const;
    const rows: BenchmarkRow[] = [];
    for (const [what, query] of Object.entries({ ...QUERIES, ...UNBOUNDED })) {
      const [few, many] = await timeInTurns(sides, query, size);
      const [peer, goal] = [{ name: describe(sides[0]), values: few }, what in QUERIES && { goal: { ratio: 0.5 } }];
      rows.push(row({ what, unit: 'ms', better: 'lower', ours: many, peer, ...goal }));
    }
    rows.push(
      row({ what: 'folding, with all indexes', unit: 'rows/s', better: 'higher', ours: [sides[1].foldedPerSecond] }),
    );
    return { title: `Queries of a view with ${describe(sides[1])}`, method, runs: size.runs, rows, limits };
  });

/** Returns each side's median time of a query in each run. The sides take turns with each query; a first run warms up. */
async function timeInTurns(
  sides: readonly [Sales, Sales],
  query: (sales: Sales) => Promise<unknown>,
  { runs, queries }: typeof FULL,
): Promise<[number[], number[]]> {
  const medians: [number[], number[]] = [[], []];
  for (let run = 0; run <= runs; run += 1) {
    const times: [number[], number[]] = [[], []];
    for (let turn = 0; turn < 2 * queries; turn += 1) {
      const side = turn % 2 === 0 ? 0 : 1;
      const began = performance.now();
      await query(sides[side]);
      times[side].push(performance.now() - began);
    }
    for (const side of [0, 1] as const) medians[side].push(times[side].sort((a, b) => a - b)[queries >> 1] ?? NaN);
  }
  return [medians[0].slice(1), medians[1].slice(1)];
}

function describe({ rows }: { rows: number }): string {
  return `${rows.toLocaleString('en')} rows`;
}

const method =
  'Two databases of one PostgreSQL, as `tradewind start` runs it, have the same view: one field in `by`, one in `sort`, three searched words a row, ' +
  'and two totals. One has ten times the rows of the other. Each query goes through the reader that `use(view)` gives, with random values and pages of 50. ' +
  'The databases take turns with each query, and a run is the median of 100. The goal is at most twice the time.';

const limits =
  "PostgreSQL has 32 MB of buffers, so most pages of the larger view come from the operating system's cache. Totals are stored with each commit: " +
  'reading them takes time for each group, and none for its rows. A search walks the entries of its rarest word until the page is full, so two common ' +
  'words that are seldom in one row take as long as the rarer one has rows.';
