import path from 'node:path';
import type { Benchmark } from './benchmark.ts';
import { describeLimits, rows, type Goals, type Sides } from './embedded/rows.ts';
import { PEERS } from './embedded/peers.ts';
import { measureInTurns } from './embedded/turns.ts';

const OURS = 'Tradewind';
const PROGRAM = path.join(import.meta.dirname, 'embedded/tradewind.ts');
const WINDOW = 80;
const FULL = { runs: 3, products: 1_000, customers: 500, window: WINDOW, warmUpMs: 4_000, measureMs: 10_000 };
const SHORT = { runs: 1, products: 100, customers: 30, window: WINDOW, warmUpMs: 500, measureMs: 2_000 };
const AS_GOOD = { DBOS: { ratio: 1 }, Restate: { ratio: 1 } };
const GOALS: Goals = {
  'orders settled': { DBOS: { ratio: 1.3 }, Restate: { ratio: 1.2 } },
  'placed → settled, p50': AS_GOOD,
  'placed → settled, p99': AS_GOOD,
  'CPU per order': AS_GOOD,
};

/** The order saga on the embedded platform, beside the same saga on other workflow engines. */
export const embedded: Benchmark = async ({ short, say }) => {
  const options = short ? SHORT : FULL;
  const { [OURS]: ours = [], ...peers } = Object.fromEntries(
    await measureInTurns({ ...options, sides: { [OURS]: { program: PROGRAM }, ...PEERS }, say }),
  );
  const sides: Sides = { ours, peers: new Map(Object.entries(peers)) };
  return {
    title: 'The order saga in the embedded topology',
    method,
    runs: options.runs,
    limits: `${describeLimits(sides)} ${profile}`,
    rows: rows(sides, GOALS),
  };
};

const method =
  `The demo's workload (1,000 products, 500 customers, five to fifteen lines an order, one card in twenty-five declined, ` +
  `no duplicates and no cancellations) over HTTP from a process of its own, closed loop: ${WINDOW} orders are unsettled at any time. ` +
  'All sides start from an empty PostgreSQL with the same settings, take turns, and pay through the same simulated provider ' +
  '(0–20 ms, its own durable book). Settled means: the saga has ended; latencies are of the order itself, by the times that each side ' +
  'keeps: placed until confirmed or cancelled. Ours is seven services that talk through a durable log ' +
  'and durable queues, with audit trail, read model and notifications; each peer is one service (bench/shop/README.md). ' +
  'DBOS and Restate run the same saga on the same tables of one PostgreSQL, where DBOS keeps its checkpoints too and Restate has a server ' +
  'of its own for them; “Restate, objects” has no tables, and asks a virtual object of each customer and product. ' +
  'Every side flushes to the disk before it goes on. After each run the books of all are checked.';

const profile =
  'An order of ours is a dozen commits in seven databases, with a durable log or queue between them; a peer has no such hops. `node bench/profile.ts` shows the cost spread over seven round trips to PostgreSQL and some 140 rows written, and no function of ours above 3 %. Its steps wait for each other and for the one thread of Node: a shorter beat of the relay uses more of the processors, and settles no more orders (docs/adr/0010).';
