import path from 'node:path';
import type { Benchmark } from './benchmark.ts';
import type { ProgramMeasurement } from './embedded/measure-program.ts';
import { sizes } from './embedded/sizes.ts';
import { measureInTurns, type Side } from './embedded/turns.ts';
import { row, type BenchmarkRow, type Goal } from './result.ts';

const PROGRAM = path.join(import.meta.dirname, 'embedded/tradewind.ts');
/** The load and duration of each measurement, which is long enough for one round of autovacuum. */
const PHASE = { window: 80, warmUpMs: 4_000, measureMs: 15_000 };
const TEN_TIMES = 10;

/**
 * Measures whether an order costs the same when much data exists already, and when all orders want the same product.
 */
export const growth: Benchmark = async ({ short, say }) => {
  const options = { ...sizes(short, [PHASE]), ...(!short && { runs: 3 }) };
  const orders = short ? 20 : 1_000;
  const few = `${orders.toLocaleString('en')} orders, ${options.products.toLocaleString('en')} products`;
  const moreOrders = `${(TEN_TIMES * orders).toLocaleString('en')} orders`;
  const moreProducts = `${(TEN_TIMES * options.products).toLocaleString('en')} products`;
  const hot = 'one product in every order';
  const side = (different: Partial<Side> = {}): Side => ({ program: PROGRAM, ordersBefore: orders, ...different });
  const [measured] = await measureInTurns({
    ...options,
    sides: {
      [few]: side(),
      [moreOrders]: side({ ordersBefore: TEN_TIMES * orders }),
      [moreProducts]: side({ products: TEN_TIMES * options.products }),
      [hot]: side({ hotProduct: 'p-0001' }),
    },
    say,
  });
  const usual = measured?.get(few) ?? [];
  const beside = (name: string, goal?: Goal) => compare(name, measured?.get(name) ?? [], { few, usual }, goal);
  return {
    title: 'How an order’s cost grows',
    ratiosOnly: ['ours', few],
    method:
      `The embedded platform under the load of the order saga, measured when ${few.replace(', ', ' and ')} are there; then when ten times as many orders are, ` +
      'when ten times as many products are, and when every order has a line of the same product. Neither stock nor credit runs out. The sides take turns, each with a database of its own. Each restarts once its orders are there, so that all are equally warm.',
    runs: options.runs,
    rows: [...beside(moreOrders, { ratio: 0.9 }), ...beside(moreProducts, { ratio: 0.9 }), ...beside(hot)],
    limits:
      'Where the spreads overlap, a ratio shows the noise of the machine, not a difference. With more orders, PostgreSQL has deeper indexes, more to vacuum and less of it in its 32 MB of buffers. Reservations of one product wait for each other: only for the row of what is left of it, from its change until its commit has reached the disk.',
  };
};

function compare(
  name: string,
  found: ProgramMeasurement[],
  { few, usual }: { few: string; usual: ProgramMeasurement[] },
  goal?: Goal,
): BenchmarkRow[] {
  const figure = (what: string, unit: string, of: (each: ProgramMeasurement) => number) => ({
    what: `${name}: ${what}`,
    unit,
    ours: found.map(of),
    peer: { name: few, values: usual.map(of) },
  });
  return [
    row({ ...figure('settled', '1/s', (each) => each.perSecond), better: 'higher', ...(goal && { goal }) }),
    row({ ...figure('CPU per order', 'ms', (each) => each.nodeMs + each.serverMs), better: 'lower' }),
    row({ ...figure('placed → settled, p99', 'ms', (each) => each.latency.p99), better: 'lower' }),
  ];
}
