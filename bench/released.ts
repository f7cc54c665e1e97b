import { releases } from '../compat/releases.ts';
import type { Benchmark } from './benchmark.ts';
import { releasedSides, side } from './embedded/peers.ts';
import { OURS, rows } from './embedded/rows.ts';
import { sizes } from './embedded/sizes.ts';
import { measureInTurns } from './embedded/turns.ts';

const PROGRAM = 'embedded/tradewind.ts';

/** Measures the cost of an order in one process, with either layout of the log, beside the newest release. */
export const released: Benchmark = async ({ short, say }) => {
  const options = sizes(short, [
    { window: 80, warmUpMs: 5_000, measureMs: 6_000, counted: true },
    { window: 80, perSecond: 10, warmUpMs: 2_000, measureMs: 6_000 },
  ]);
  const theirs = await releasedSides(releases.slice(-1), PROGRAM, say);
  if (Object.keys(theirs).length === 0) return undefined;
  const withLayout = (layout: string) => ({
    ...side(PROGRAM),
    env: { LOG_LAYOUT: layout, RUN_LIKE: layout === 'stores' ? 'serve' : 'services' },
  });
  const sides = { [OURS]: withLayout('stores'), 'with copies': withLayout('copies'), ...theirs };
  const [busy, steady] = await measureInTurns({ ...options, sides, say });
  return {
    title: 'An order, beside the newest release',
    method:
      'The shop runs in one process with `LOG_LAYOUT=stores`, with `copies`, and as the newest release. They take turns, ' +
      'each from an empty database. WAL and rows are PostgreSQL’s own counts for all databases.',
    runs: options.runs,
    rows: [
      ...rows(busy, '80 in flight', { rate: {}, cpu: {}, memory: {}, rows: {}, wal: {} }),
      ...rows(steady, '10 a second', { p50: {}, cpu: {} }),
    ],
    limits: 'Node and PostgreSQL share the processors, so the rate follows what an order costs them.',
  };
};
