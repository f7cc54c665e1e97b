import { releases } from '../compat/releases.ts';
import type { Benchmark } from './benchmark.ts';
import { releasedSides, side } from './embedded/peers.ts';
import { OURS, rows } from './embedded/rows.ts';
import { sizes } from './embedded/sizes.ts';
import { measureInTurns } from './embedded/turns.ts';

const PROGRAM = 'embedded/tradewind.ts';

/** Measures the cost of an order, against each release. */
export const released: Benchmark = async ({ short, say }) => {
  const options = sizes(short, [{ window: 80, warmUpMs: 5_000, measureMs: 7_000, counted: true }]);
  const theirs = await releasedSides(releases, PROGRAM, say);
  if (Object.keys(theirs).length === 0) return undefined;
  const [busy] = await measureInTurns({ ...options, sides: { [OURS]: side(PROGRAM), ...theirs }, say });
  return {
    title: 'An order, beside the releases',
    method:
      'The embedded platform and each release, in a checkout of its own, get the load of the order saga. They take turns, ' +
      'each from an empty database. WAL and rows are PostgreSQL’s own counts for all databases.',
    runs: options.runs,
    ratiosOnly: ['ours'],
    rows: rows(busy, '80 in flight', { rate: {}, cpu: {}, memory: {}, rows: {}, wal: {} }),
    limits: 'Node and PostgreSQL share the processors, so the rate follows what an order costs them.',
  };
};
