import { releases } from '../compat/releases.ts';
import type { Benchmark } from './benchmark.ts';
import { PEERS, releasedSides, RESTATE_OBJECTS, side } from './embedded/peers.ts';
import { describeLimits, OURS, rows } from './embedded/rows.ts';
import { sizes } from './embedded/sizes.ts';
import { measureInTurns } from './embedded/turns.ts';

const PROGRAM = 'embedded/tradewind.ts';
const PHASES = [
  { window: 80, warmUpMs: 5_000, measureMs: 7_000, counted: true },
  { window: 500, warmUpMs: 3_000, measureMs: 6_000 },
  { window: 1, warmUpMs: 500, measureMs: 3_000 },
];

/**
 * Measures the order saga on the embedded platform, beside the same saga on other workflow engines and on the newest
 * release.
 */
export const embedded: Benchmark = async ({ short, long, say }) => {
  const options = sizes(short, PHASES);
  const sides = {
    [OURS]: side(PROGRAM),
    ...PEERS,
    ...(long && RESTATE_OBJECTS),
    ...(await releasedSides(releases.slice(-1), PROGRAM, say)),
  };
  const [busy, crowded, quiet] = await measureInTurns({ ...options, sides, say });
  const peers = Object.keys(PEERS);
  return {
    title: 'The order saga in the embedded topology',
    method,
    runs: options.runs,
    limits: `At 80 in flight: ${describeLimits(busy)} ${profile}`,
    headlines: [
      {
        what: '1 in flight: placed → settled, p50',
        label: 'One order alone, from placed to settled',
        peers,
      },
      {
        what: '80 in flight: orders settled',
        label: 'Orders settled in one process, 80 in flight',
        peers,
      },
      { what: '500 in flight: orders settled', label: 'Orders settled in one process, 500 in flight', peers },
      { what: '80 in flight: CPU per order', label: 'CPU per order in one process, 80 in flight', peers },
    ],
    rows: [
      ...rows(quiet, '1 in flight', { p50: { DBOS: { ratio: 1 / 1.2 } }, cpu: {} }),
      ...rows(busy, '80 in flight', {
        rate: { DBOS: { ratio: 1.4 }, Restate: { ratio: 1.1 } },
        p50: {},
        p99: {},
        cpu: { DBOS: { ratio: 1 }, Restate: { ratio: 1 } },
        memory: {},
        commits: {},
        trips: {},
        rows: { DBOS: { atMost: 85 } },
        wal: { DBOS: { atMost: 35 } },
        kept: { DBOS: { atMost: 21 } },
      }),
      ...rows(crowded, '500 in flight', { rate: { DBOS: { ratio: 2 }, Restate: { ratio: 1.5 } }, cpu: {} }),
    ],
  };
};

const method =
  'The demo’s workload (1,000 products, 500 customers, five to fifteen lines an order, one card in twenty-five declined, ' +
  'no duplicates and no cancellations) comes over HTTP from a process of its own. Neither stock nor credit runs out, so all sides do the same work. ' +
  'The loop is closed: every 50 ms the load asks how many orders have settled, and places as many. ' +
  'All sides start from an empty PostgreSQL with the same settings, take turns, and pay through the same simulated provider ' +
  '(0–20 ms, its own durable book). An order is settled when its saga has ended; latencies are by the times that each side ' +
  'keeps, from placed until confirmed or cancelled. Ours is seven services that talk through a durable log ' +
  'and durable queues, with audit trail, read model and notifications; each peer is one service (bench/shop/README.md). ' +
  'DBOS and Restate run the same saga on the same tables of one PostgreSQL, where DBOS keeps its checkpoints too. Restate has a server ' +
  'of its own for them, whose log is not in the counts. Commits, trips, rows, WAL and disk are those of PostgreSQL; “kept” leaves out ' +
  'the tables that are emptied or pruned. Every side flushes to the disk before it goes on. After each run the books of all are checked.';

const profile =
  'All our services share Node’s one thread, which is nearly always busy. An order of ours passes through seven databases, with a durable log or queue between them, and its events are stored three times: in their service, in the log and in the audit trail. A peer has no such hops. `node bench/profile.ts` shows the cost by table, statement and function.';
